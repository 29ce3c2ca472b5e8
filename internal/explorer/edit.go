package explorer

import (
	"cmp"
	"errors"
	"net/http"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/kubevalue"
)

// servePreview responds with the values before and after an edit, without writing. Both are rendered from their bytes.
func (c *call) servePreview() error {
	plan, err := c.planEdit()
	if err != nil {
		return err
	}

	visibility, err := c.parseVisibility(plan.original.Key)
	if err != nil {
		return err
	}

	c.audit("get", plan.original.Key)
	preview, err := c.renderPreview(plan, visibility)
	if err == nil && preview.Before == nil {
		preview.Unreadable, err = c.checkNameIsFree(plan.original.Key)
	}
	if err != nil {
		return err
	}
	sendJSON(c.w, http.StatusOK, preview)
	return nil
}

func (c *call) renderPreview(plan editPlan, visibility kubevalue.SecretVisibility) (Preview, error) {
	exists := plan.original.Modified != 0
	preview := Preview{
		Unchanged:  exists && plan.value == plan.original.Value && plan.lease == plan.original.Lease,
		Seconds:    plan.leaseSeconds,
		EndedLease: formatLeaseID(plan.endedLease),
	}

	afterVisibility := visibility
	if !plan.hasStoredSecrets {
		afterVisibility = kubevalue.Revealed // Any Secret data comes from this request.
	}

	err := c.limits.withDecodeSlot(c.r.Context(), c.resolved.ID, func() {
		if exists {
			preview.Before = new(renderValue(plan.original, visibility))
		}
		preview.After = renderValue(keyspace.KeyValue{Key: plan.original.Key, Value: plan.value, Lease: plan.lease}, afterVisibility)
	})
	return preview, err
}

// checkNameIsFree returns a *keyspace.Conflict if key exists. It cannot tell if the etcd user may not read the key.
func (c *call) checkNameIsFree(key string) (isUnreadable bool, err error) {
	if err := c.readSlots.Acquire(c.r.Context(), 1); err != nil {
		return false, err
	}
	defer c.readSlots.Release(1)

	err = c.GetEach(c.r.Context(), []string{key}, func(current keyspace.KeyValue) error {
		if current.Modified != 0 {
			return &keyspace.Conflict{Key: key, Current: &current}
		}
		return nil
	})
	if errors.Is(err, rpctypes.ErrPermissionDenied) {
		return true, nil
	}
	return false, err
}

func (c *call) serveCreate() error {
	plan, err := c.planWrite()
	if err != nil {
		return err
	}
	if plan.original.Modified != 0 {
		return Errorf(CodeInvalid, "Do not specify a revision for a new key.")
	}

	create := c.Create
	if plan.request.Unconditional {
		isUnreadable, err := c.checkNameIsFree(plan.original.Key)
		if err != nil {
			return err
		}
		if isUnreadable { // A user that may read the key always gets the condition.
			create = c.Overwrite
		}
	}

	c.audit("create", plan.original.Key)
	return c.sendWriteResult(c.WithNewLease(c.r.Context(), plan.leaseSeconds, func(granted int64) (int64, error) {
		return create(c.r.Context(), plan.original.Key, plan.value, cmp.Or(granted, plan.lease))
	}))
}

func (c *call) serveUpdate() error {
	plan, err := c.planWrite()
	if err != nil {
		return err
	}
	if plan.original.Modified == 0 {
		return Errorf(CodeInvalid, "An edit needs the revision at which the key was read.")
	}

	c.audit("update", plan.original.Key)
	return c.sendWriteResult(c.Put(c.r.Context(), plan.original, plan.value, plan.lease))
}

// planWrite is planEdit for a request that writes. A revision is brought back only with the lease that its preview had.
func (c *call) planWrite() (editPlan, error) {
	plan, err := c.planEdit()
	if err == nil && plan.request.Revision != 0 && plan.request.Lease != formatLeaseID(plan.lease) {
		return editPlan{}, Errorf(CodeRejected, "The lease has ended since the review. Nothing was changed. Review the change again.")
	}
	return plan, err
}

// sendWriteResult responds with the revision of a write, or returns err if the write failed.
func (c *call) sendWriteResult(revision int64, err error) error {
	if err != nil {
		return err
	}
	sendJSON(c.w, http.StatusOK, WriteResult{Revision: revision})
	return nil
}
