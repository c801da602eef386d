package probe

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The only transaction that a fakeTxnCoordinator may have.
const (
	transactionalID = "app-1"
	producerID      = 7
)

// A fakeTxnCoordinator is a transaction coordinator with ACLs.
type fakeTxnCoordinator struct {
	topic         string // the transaction writes to partition 0 of this topic; "" if none is running
	allowedPrefix string // kstate may describe the transactional IDs that start with this
}

func (c fakeTxnCoordinator) Request(_ context.Context, req kmsg.Request) (kmsg.Response, error) {
	if describe, ok := req.(*kmsg.DescribeTransactionsRequest); ok {
		return c.describe(describe.TransactionalIDs), nil
	}
	return c.list(), nil
}

// list omits a forbidden ID without an error, as Kafka does.
func (c fakeTxnCoordinator) list() *kmsg.ListTransactionsResponse {
	resp := kmsg.NewPtrListTransactionsResponse()
	if c.topic != "" && strings.HasPrefix(transactionalID, c.allowedPrefix) {
		resp.TransactionStates = []kmsg.ListTransactionsResponseTransactionState{{TransactionalID: transactionalID}}
	}
	return resp
}

func (c fakeTxnCoordinator) describe(ids []string) *kmsg.DescribeTransactionsResponse {
	const transactionalIDNotFound = 105
	resp := kmsg.NewPtrDescribeTransactionsResponse()
	for _, id := range ids {
		txn := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: id}
		switch {
		case !strings.HasPrefix(id, c.allowedPrefix):
			txn.ErrorCode = transactionalIDAuthorizationFailed
		case id != transactionalID:
			txn.ErrorCode = transactionalIDNotFound
		default:
			txn.ProducerID = producerID
			txn.Topics = []kmsg.DescribeTransactionsResponseTransactionStateTopic{{Topic: c.topic, Partitions: []int32{0}}}
		}
		resp.TransactionStates = append(resp.TransactionStates, txn)
	}
	return resp
}

// The leader of t-0 has an old open transaction. It is hanging if no coordinator tracks it. If ACLs
// may be hiding it from kstate, the result must be a gap instead.
func TestHiddenTransactionIsNotReportedAsHanging(t *testing.T) {
	tests := []struct {
		name        string
		coordinator fakeTxnCoordinator
		wantHanging bool
		wantGap     bool
	}{
		{name: "tracked, all IDs visible", coordinator: fakeTxnCoordinator{topic: "t"}},
		{name: "tracked and visible", coordinator: fakeTxnCoordinator{topic: "t", allowedPrefix: "app"}},
		{name: "tracked but hidden", coordinator: fakeTxnCoordinator{topic: "t", allowedPrefix: "kstate"}, wantGap: true},
		{name: "untracked, some IDs hidden", coordinator: fakeTxnCoordinator{allowedPrefix: "app"}, wantGap: true},
		{name: "untracked, all IDs visible", coordinator: fakeTxnCoordinator{}, wantHanging: true},
		{
			name:        "producer has moved on to another topic",
			coordinator: fakeTxnCoordinator{topic: "u", allowedPrefix: "app"},
			wantHanging: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			leader := newTestBroker(0)
			leader.first.oldTransactions[model.TP("t", 0)] = state.Transaction{Producer: producerID}

			tracked, err := runningTransactions(t.Context(), tt.coordinator, []int64{producerID})
			if err != nil {
				t.Fatal(err)
			}
			const allResponded = true
			leader.keepHanging([]trackedTransactions{tracked}, allResponded)

			checkEqual(t, "hanging", len(leader.first.oldTransactions) > 0, tt.wantHanging)
			checkEqual(t, "gap about permissions", strings.Contains(fmt.Sprint(leader.Gaps), "lacks Describe"), tt.wantGap)
		})
	}
}

func TestLoadingCoordinatorIsExplained(t *testing.T) {
	const want = "loading its groups"
	if got := describeCode(kmsg.ListGroups, coordinatorLoadInProgress); !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}
