package plugintest

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
)

// Advise adds advice to the messages of the conditions as the operator does for prod/demo, and returns status.diagnoses.
func Advise(conditions []metav1.Condition, byType map[string][]advice.Advice) []v1alpha1.Diagnosis {
	printer := diagnosis.NewPrinter("prod", "demo", nil)
	for i, c := range conditions {
		conditions[i].Message = printer.Print(message.New(c.Message, byType[c.Type]...))
	}
	return printer.Diagnoses(conditions)
}
