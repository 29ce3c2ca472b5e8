package keyspace

import "context"

// ListMemberIDs returns the IDs in the active member's copy of the member list, or none if it does not answer.
func (c *Client) ListMemberIDs(ctx context.Context) (ids []uint64) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	for _, m := range c.members[c.activeIndex.Load()].listMembers(ctx) {
		ids = append(ids, uint64(m.ID))
	}
	return ids
}
