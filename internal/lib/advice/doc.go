// Package advice is the catalog of all that the status of an object tells a user to do.
//
// Each entry has a name, a text, and a complete command if Kubernetes or the plugin can carry it out. The entries stand in
// the files catalog_*.go, from which docs/conditions.md is generated. TestEveryAdviceIsFollowed requires a test for each.
//
// # Writing an entry
//
// The text has whole sentences, without the last period. It stands alone, because a message may offer several entries as
// alternatives: begin with the purpose or the condition, as in "To keep the keys, ..." or "If the node is gone, ...". What the user
// must check first belongs in the text, which is printed before the command. The cause does not belong in it.
//
// Texts and commands have placeholders such as {pod}, which [Advice.With] and [Advice.In] fill. {pods...} takes a list. A
// placeholder without a value is printed in upper case, for the user to fill in. {fields} names the fields of a patch.
package advice
