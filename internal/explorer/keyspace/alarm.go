package keyspace

import (
	"context"
	"fmt"
)

// Alarm is an etcd alarm, which stays active until it is disarmed: a member's database is full (NOSPACE), or its data
// differs from that of the other members (CORRUPT).
type Alarm struct {
	Name   string
	Member string // Member is the member ID in hexadecimal.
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
		alarms[i] = Alarm{Name: a.Alarm.String(), Member: fmt.Sprintf("%x", a.MemberID)}
	}
	return alarms, nil
}
