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

// guardedCoordinator has at most one transaction, app-1 of producer 7, and lets kstate describe the ids with a prefix.
type guardedCoordinator struct{ topic, prefix string }

func (c guardedCoordinator) Request(_ context.Context, q kmsg.Request) (kmsg.Response, error) {
	const id, notFound = "app-1", 105
	describe, ok := q.(*kmsg.DescribeTransactionsRequest)
	if !ok {
		a := kmsg.NewPtrListTransactionsResponse()
		if c.topic != "" && strings.HasPrefix(id, c.prefix) {
			a.TransactionStates = []kmsg.ListTransactionsResponseTransactionState{{TransactionalID: id}}
		}
		return a, nil
	}
	a := kmsg.NewPtrDescribeTransactionsResponse()
	for _, asked := range describe.TransactionalIDs {
		s := kmsg.DescribeTransactionsResponseTransactionState{TransactionalID: asked}
		switch {
		case !strings.HasPrefix(asked, c.prefix):
			s.ErrorCode = transactionalIDAuthorizationFailed
		case asked != id:
			s.ErrorCode = notFound
		default:
			s.ProducerID = 7
			s.Topics = []kmsg.DescribeTransactionsResponseTransactionStateTopic{{Topic: c.topic, Partitions: []int32{0}}}
		}
		a.TransactionStates = append(a.TransactionStates, s)
	}
	return a, nil
}

func TestAMissingPermissionIsNoHangingTransaction(t *testing.T) {
	type verdict struct{ hangs, notKnown bool }
	for node, want := range map[guardedCoordinator]verdict{
		{"t", ""}:       {},
		{"t", "app"}:    {},
		{"t", "kstate"}: {notKnown: true},
		{"", "app"}:     {notKnown: true},
		{"", ""}:        {hangs: true},
		{"u", "app"}:    {hangs: true},
	} {
		a, err := runningTransactions(t.Context(), node, []int64{7})
		b := &broker{first: newObservation()}
		b.first.oldTransactions[model.TP("t", 0)] = state.Transaction{Producer: 7}
		b.keepHanging([]trackedTransactions{a}, true)
		have := verdict{len(b.first.oldTransactions) > 0, strings.Contains(fmt.Sprint(b.Gaps), "lacks Describe")}
		if err != nil || have != want {
			t.Errorf("%+v: %+v, %v", node, have, err)
		}
	}
}

func TestALoadingCoordinatorIsNamed(t *testing.T) {
	if text := describeCode(kmsg.ListGroups, coordinatorLoadInProgress); !strings.Contains(text, "loading its groups") {
		t.Error(text)
	}
}
