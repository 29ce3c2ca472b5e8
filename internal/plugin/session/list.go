package session

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// listPageSize is kubectl's default.
const listPageSize = 500

// VisitPages calls visit for each object of the empty list's kind.
func (s *Session) VisitPages(ctx context.Context, empty client.ObjectList, visit func(runtime.Object) error, options ...client.ListOption) error {
	for continueToken := ""; ; {
		page := empty.DeepCopyObject().(client.ObjectList)
		if err := s.List(ctx, page, append(options, client.Limit(listPageSize), client.Continue(continueToken))...); err != nil {
			return err
		}
		continueToken = page.GetContinue()
		if err := meta.EachListItem(page, visit); err != nil || continueToken == "" {
			return err
		}
	}
}
