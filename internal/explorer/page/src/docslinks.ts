// Messages can quote etcd, a pod or a key, so only an address of Quorate's documentation may become a link. Its path
// has no dots or escapes, with which it could lead to another repository.
const docsAddress =
  /(?<=^|[\s(])(https:\/\/github\.com\/quorate\/quorate\/blob\/main\/docs\/(?:[\w-]+\/)*[\w-]+\.md(?:#[\w-]+)?)(?=[.,;:)]*(?:\s|$))/;

// splitAtDocsLinks returns the parts of a message. Those with an odd index are addresses of the documentation.
export const splitAtDocsLinks = (message: string) => message.split(docsAddress);
