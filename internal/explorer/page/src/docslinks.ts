// Messages can quote etcd, a pod or a key, so only an address of Quorate's documentation may become a link. Its path
// has no dots or escapes, with which it could lead to another repository.
const pagePath = /(?:[\w-]+\/)*[\w-]+\.md(?:#[\w-]+)?/;

// splitAtDocsLinks returns the parts of a message. Those with an odd index are addresses of pages below docsURL.
export function splitAtDocsLinks(message: string, docsURL: string) {
  const prefix = docsURL.replace(/\W/g, '\\$&');
  return message.split(new RegExp(`(?<=^|[\\s(])(${prefix}${pagePath.source})(?=[.,;:)]*(?:\\s|$))`));
}
