package keyspace

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Alarm is an etcd alarm, which stays active until it is disarmed: a member's database is full (NOSPACE), or its data
// differs from that of the other members (CORRUPT).
type Alarm struct {
	Name   string
	Member etcd.MemberID
}

// Alarms returns the cluster's active alarms.
func (c *Client) Alarms(ctx context.Context) ([]Alarm, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := c.clusterClient.AlarmList(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the alarms: %w", err)
	}
	alarms := make([]Alarm, len(resp.Alarms))
	for i, a := range resp.Alarms {
		alarms[i] = Alarm{Name: a.Alarm.String(), Member: etcd.MemberID(a.MemberID)}
	}
	return alarms, nil
}
