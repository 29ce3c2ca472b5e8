package keyspace

import (
	"context"
	"fmt"
)

// Alarm is what etcd complains of until somebody ends it: a member's database is full (NOSPACE), or its
// data is not what the others have (CORRUPT).
type Alarm struct {
	Name   string
	Member string // its ID in hexadecimal
}

// Alarms asks the cluster for those that are raised.
func (c *Client) Alarms(ctx context.Context) ([]Alarm, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	answer, err := c.whole.AlarmList(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the alarms: %w", err)
	}
	alarms := make([]Alarm, len(answer.Alarms))
	for i, a := range answer.Alarms {
		alarms[i] = Alarm{Name: a.Alarm.String(), Member: fmt.Sprintf("%x", a.MemberID)}
	}
	return alarms, nil
}
