package scope

import (
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
)

// Event reports an action that a part has performed.
type Event struct {
	Action  string
	Reason  reason.Reason
	Message message.Message
	// Related is the object that the action concerns, or nil.
	Related runtime.Object
	Warn    bool
}

// BackupReference returns the value of Event.Related for an EtcdBackup of the schedule.
func (sc *Scope) BackupReference(name string) runtime.Object {
	return &v1alpha1.EtcdBackup{Namespace: sc.Schedule.Namespace, Name: name}
}

// CreateError is the error of an action that creates an object. If the API server has rejected the object, the status says so.
type CreateError struct {
	// Object describes the object for a user, such as "the archiver's Job".
	Object string
	Err    error
}

func (e *CreateError) Error() string { return e.Err.Error() }
func (e *CreateError) Unwrap() error { return e.Err }
