package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/wait"
)

// ClusterState is the output of kstate state --json, with the names that scripts use.
type ClusterState struct {
	Controller struct {
		Status string
		Epoch  *int32
	}
	Brokers []struct {
		ID    int32
		State string
	}
	Counts   struct{ Partitions, Replicas map[string]int }
	Replicas []struct {
		Topic     string
		Partition int32
		Broker    int32
		State     string
	}
	Partitions []struct {
		Topic     string
		Partition int32
		State     string
		Leader    *int32
		ISR       []int32
		Epoch     *int32 `json:"leader_epoch"`
	}
	Deletion struct{ Queued []string }
}

// LiveState reads a cluster with kstate state --json.
func LiveState(t testing.TB, addr string) (st ClusterState, err error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()

	var stdout, stderr bytes.Buffer
	args := []string{"state", "--json", "--zookeeper", addr}
	if code := Execute(ctx, args, strings.NewReader(""), &stdout, &stderr); code != ExitOK {
		return st, fmt.Errorf("exit code %d: %s", code, stderr.String())
	}
	err = json.Unmarshal(stdout.Bytes(), &st)
	return st, err
}

// AwaitState waits until the state of a cluster meets a condition.
func AwaitState(t testing.TB, addr, what string, holds func(*ClusterState) bool) {
	t.Helper()
	var last string
	reached := wait.Within(Timeout, func() bool {
		st, err := LiveState(t, addr)
		last = fmt.Sprintf("%+v, %v", st.Counts, err)
		return err == nil && holds(&st)
	})
	if !reached {
		t.Fatalf("%s: not within %v; the last counts and error: %s", what, Timeout, last)
	}
}

// HasOnline reports whether exactly this many partitions and replicas are online.
func HasOnline(st *ClusterState, partitions, replicas int) bool {
	return st.Counts.Partitions["OnlinePartition"] == partitions && st.Counts.Replicas["OnlineReplica"] == replicas
}

// CheckSameState checks that two outputs of kstate state --json describe the same cluster, such as a live
// cluster and its tree file.
func CheckSameState(t *testing.T, a, b Output) {
	t.Helper()
	first := normalizeState(t, a)
	second := normalizeState(t, b)
	if first != second {
		t.Errorf("the states differ:\n%s\n%s", first, second)
	}
}

// normalizeState returns the output of kstate state --json without the fields that depend on the source.
func normalizeState(t *testing.T, output Output) string {
	t.Helper()
	if output.Code != ExitOK {
		t.Fatalf("exit code %d, want %d: %s", output.Code, ExitOK, output.Err)
	}
	var fields map[string]any
	if err := json.Unmarshal([]byte(output.Out), &fields); err != nil {
		t.Fatal(err)
	}

	delete(fields, "mode")
	delete(fields, "source")
	for _, broker := range fields["brokers"].([]any) {
		delete(broker.(map[string]any), "epoch")
	}
	normalized, _ := json.Marshal(fields)
	return string(normalized)
}
