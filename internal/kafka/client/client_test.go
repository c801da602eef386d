package client

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"kstate/model"
)

// A change, such as an election, may be retried only if the controller certainly didn't execute it.
// The script of a fakeBroker (see fake_broker_test.go) lists its responses to successive changes.

// A changeFunc sends one change through a client.
type changeFunc func(context.Context, *Client) error

func cancelReassignment(ctx context.Context, c *Client) error {
	target := model.ReassignmentTarget{TopicPartition: model.TP("t", 0), Cancel: true}
	_, err := c.Reassign(ctx, []model.ReassignmentTarget{target}, time.Minute)
	return err
}

func electLeader(ctx context.Context, c *Client) error {
	_, err := c.ElectLeaders(ctx, model.UncleanElection, []model.TopicPartition{model.TP("t", 0)}, time.Minute)
	return err
}

// forEachChange runs a test once with each kind of change.
func forEachChange(t *testing.T, test func(*testing.T, changeFunc)) {
	t.Run("cancel reassignment", func(t *testing.T) { test(t, cancelReassignment) })
	t.Run("elect leader", func(t *testing.T) { test(t, electLeader) })
}

// startWarmedUp starts a broker, and returns a client that has already sent it one change. That matters
// because franz-go retries a request only on a connection that has worked before. The warm-up change
// isn't counted, and doesn't use up any of the script.
func startWarmedUp(t *testing.T, broker *fakeBroker, send changeFunc) *Client {
	t.Helper()
	client := broker.start(t)
	broker.acceptOnce.Store(true)
	if err := send(t.Context(), client); err != nil {
		t.Fatalf("warm-up: %v", err)
	}
	return client
}

func TestChangeIsExecutedAtMostOnce(t *testing.T) {
	forEachChange(t, func(t *testing.T, send changeFunc) {
		// The broker executes the change and hangs up. A retry would get ELECTION_NOT_NEEDED.
		broker := &fakeBroker{script: []model.KafkaError{hangUp, model.ErrElectionNotNeeded}}
		client := startWarmedUp(t, broker, send)

		err := send(t.Context(), client)

		checkChangeError(t, err, "it may have been carried out")
		if !errors.Is(err, ErrNoAnswer) {
			t.Errorf("got the error %v, want ErrNoAnswer", err)
		}
		checkAttempts(t, broker, 1)
	})
}

func TestChangeIsRetriedAfterControllerMoved(t *testing.T) {
	forEachChange(t, func(t *testing.T, send changeFunc) {
		broker := &fakeBroker{script: []model.KafkaError{model.ErrNotController, model.ErrNone}}
		client := startWarmedUp(t, broker, send)

		err := send(t.Context(), client)

		if err != nil {
			t.Errorf("got error %v, want none", err)
		}
		checkAttempts(t, broker, 2)
	})
}

func TestChangeSucceedsAfterAuthenticationExpired(t *testing.T) {
	forEachChange(t, func(t *testing.T, send changeFunc) {
		// The connection's authentication expires right after the warm-up.
		broker := &fakeBroker{script: []model.KafkaError{model.ErrNone}, sessionsExpire: true}
		client := startWarmedUp(t, broker, send)

		err := send(t.Context(), client)

		if err != nil {
			t.Errorf("got error %v, want none", err)
		}
		checkAttempts(t, broker, 1)
	})
}

func TestDeniedChangeNamesMissingPermission(t *testing.T) {
	forEachChange(t, func(t *testing.T, send changeFunc) {
		broker := &fakeBroker{script: []model.KafkaError{model.ErrClusterAuthorizationFailed}}

		err := send(t.Context(), broker.start(t))

		checkChangeError(t, err, "Alter")
		checkAttempts(t, broker, 1)
	})
}

func TestChangeIsNotSentToOldController(t *testing.T) {
	forEachChange(t, func(t *testing.T, send changeFunc) {
		broker := &fakeBroker{script: []model.KafkaError{model.ErrNone}, kafka23: true}

		err := send(t.Context(), broker.start(t))

		checkChangeError(t, err, "nothing was sent: the controller is too old")
		checkAttempts(t, broker, 0)
	})
}

// checkAttempts checks how many times the broker has processed the change.
func checkAttempts(t *testing.T, broker *fakeBroker, want int32) {
	t.Helper()
	if got := broker.changes.Load(); got != want {
		t.Errorf("broker processed %d changes, want %d", got, want)
	}
}

func checkChangeError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one containing %q", err, want)
	}
}
