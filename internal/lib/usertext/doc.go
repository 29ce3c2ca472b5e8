// Package usertext reads what a person has saved in a file or a Secret: passwords, keys, certificates and manifests.
//
// A reader calls [Decode], or one of the functions around it, where the bytes enter the program. All other functions take the decoded
// text. Their errors never quote it, and the caller adds the name of the file or key.
package usertext
