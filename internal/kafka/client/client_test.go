package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// A change may be retried only if the controller certainly didn't execute it. The script of a
// fakeBroker (see fake_broker_test.go) lists its responses to successive changes.
func TestChangeIsExecutedAtMostOnce(t *testing.T) {
	tp := model.TP("t", 0)
	changes := map[string]func(context.Context, *Client) error{
		"cancel reassignment": func(ctx context.Context, c *Client) error {
			_, err := c.Reassign(ctx, []model.ReassignmentTarget{{TopicPartition: tp, Cancel: true}}, time.Minute)
			return err
		},
		"elect leader": func(ctx context.Context, c *Client) error {
			_, err := c.ElectLeaders(ctx, model.UncleanElection, []model.TopicPartition{tp}, time.Minute)
			return err
		},
	}
	tests := []struct {
		name           string
		script         []model.KafkaError
		sessionsExpire bool
		kafka23        bool
		wantChanges    int32  // how many changes the broker processes
		wantErr        string // empty for success
	}{
		{
			name:        "no retry after a broken connection",
			script:      []model.KafkaError{model.ErrNone, hangUp, model.ErrElectionNotNeeded},
			wantChanges: 2,
			wantErr:     "it may have been carried out",
		},
		{
			name:        "retry after the controller moved",
			script:      []model.KafkaError{model.ErrNone, model.ErrNotController, model.ErrNone},
			wantChanges: 3,
		},
		{
			name:           "authentication expires between changes",
			script:         []model.KafkaError{model.ErrNone},
			sessionsExpire: true,
			wantChanges:    2,
		},
		{
			name:        "missing permission",
			script:      []model.KafkaError{model.ErrClusterAuthorizationFailed},
			wantChanges: 1,
			wantErr:     "Alter",
		},
		{
			name:        "old controller",
			script:      []model.KafkaError{model.ErrNone},
			kafka23:     true,
			wantChanges: 0,
			wantErr:     "nothing was sent: the controller is too old",
		},
	}
	for changeName, sendChange := range changes {
		for _, tt := range tests {
			t.Run(changeName+"/"+tt.name, func(t *testing.T) {
				broker := &fakeBroker{script: tt.script, sessionsExpire: tt.sessionsExpire, kafka23: tt.kafka23}
				client := broker.start(t)

				// Send the change twice, because franz-go retries a request only on a connection
				// that has worked before.
				err := sendChange(t.Context(), client)
				if err == nil {
					err = sendChange(t.Context(), client)
				}

				if got := broker.changes.Load(); got != tt.wantChanges {
					t.Errorf("broker processed %d changes, want %d", got, tt.wantChanges)
				}
				if tt.wantErr == "" {
					if err != nil {
						t.Errorf("got error %v, want none", err)
					}
				} else if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
					t.Errorf("got error %v, want one containing %q", err, tt.wantErr)
				}
			})
		}
	}
}
