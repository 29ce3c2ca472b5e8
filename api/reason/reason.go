// Package reason declares the reasons in the conditions and Events of all of Quorate's kinds.
// Programs compare these values, never messages, which are for people. Until the API is v1beta1, a minor release may rename or
// remove a reason. Only the types of conditions are promised: see docs/compatibility.md.
//
// docs/conditions.md is generated from the comment of each constant. The comment gives the meaning; advice is in status.diagnoses.
// A reason that several kinds use is declared once, with a paragraph such as "For an EtcdBackup:" for each further meaning.
package reason

// Reason is the machine-readable cause of a condition or an Event, in CamelCase.
type Reason string
