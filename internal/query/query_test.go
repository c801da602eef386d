package query

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func mustCompile[R any](t *testing.T, fields Fields[R], query string) func(R) bool {
	t.Helper()
	matches, err := fields.Compile(query)
	if err != nil {
		t.Fatalf("Compile(%q): %v", query, err)
	}
	return matches
}

// newPartition returns a partition that is online, unless it has no leader.
func newPartition(name model.TopicPartition, replicas []int32, leaderAndISR model.LeaderAndIsr) Partition {
	state := model.OnlinePartition
	if leaderAndISR.Leader == model.NoLeader {
		state = model.OfflinePartition
	}
	return Partition{Name: name, Partition: &model.Partition{
		State:      state,
		Assignment: &model.ReplicaAssignment{Replicas: replicas},
		Leadership: &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: leaderAndISR},
	}}
}

// The tests refer to these partitions by their numbers. The last one is online, despite its name.
var samplePartitions = []Partition{
	newPartition(model.TP("pay", 0), []int32{1, 2, 3}, model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2, 3}}),
	newPartition(model.TP("repay", 1), []int32{1, 2, 4}, model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{4}}),
	newPartition(model.TP("Offline.orders", 2), []int32{1, 2, 5}, model.LeaderAndIsr{Leader: 2, ISR: []int32{1, 2}}),
}

func TestQueriesSelectPartitions(t *testing.T) {
	tests := map[string][]int{
		// Plain or quoted text searches the name.
		"":          {0, 1, 2},
		"pay":       {0, 1},
		"PAY-1":     {1},
		"orders":    {2},
		`"offline"`: {2},

		// Flags and their negation.
		"offline":              {1},
		"!offline":             {0, 2},
		"not(offline)":         {0, 2},
		"not-preferred":        {2},
		"not under-replicated": {0, 1},

		// A comparison uses the size of the ISR, whereas ":" looks for a member.
		"isr<3":        {1, 2},
		"isr < 3":      {1, 2},
		"ISR<3":        {1, 2},
		"isr=1":        {1},
		"isr<replicas": {1, 2},
		"isr:1":        {0, 2},

		// Broker IDs.
		"leader=-1": {1},
		"leader:02": {2},
		"broker:3":  {0},
		"broker=3":  {0},
		"broker!=3": {1, 2},
		"broker>4":  {2},

		// Text fields and regular expressions.
		"topic=pay":         {0},
		"topic~^pay":        {0},
		"(topic~^(re|Off))": {1, 2},
		"state:off":         {1},
		"state~^Off":        {1},

		// Combinations. Adjacent terms must all match, and bind more tightly than "or".
		"pay online":                    {0},
		"Offline OR(orders)":            {1, 2},
		"offline || orders":             {1, 2},
		"offline or leader:2 isr:9":     {1},
		"(offline or leader:2) not pay": {2},
	}
	for query, want := range tests {
		matches := mustCompile(t, Partitions, query)

		var got []int
		for i, partition := range samplePartitions {
			if matches(partition) {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got partitions %v, want %v", query, got, want)
		}
	}
}

func TestCompileRejectsInvalidQueries(t *testing.T) {
	wantErrors := map[string]string{
		"isr<":         "isr< needs a value",
		"isr<x":        "isr needs a number",
		"isr~1":        "isr needs a number",
		"isr~replicas": "isr needs a number",
		"nope:1":       "there is no field nope",
		"offline:1":    "write offline or",
		"state~zzz":    "no state matches zzz",
		"state>3":      "state has no order",
		"topic~[":      "[ is not a regular",
		"(pay":         "a bracket is missing",
		"pay or":       "a bracket is missing",
	}
	for query, want := range wantErrors {
		if _, err := Partitions.Compile(query); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("Compile(%q): got error %v, want one that starts with %q", query, err, want)
		}
	}
}

// A row matches either a query or its negation. If it matches neither, the query failed at run time.
func FuzzCompile(f *testing.F) {
	for _, seed := range []string{"isr<3 or !offline", "topic~\\d broker>=2", "state>a", "a\\b\xff'"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, query string) {
		matches, err := Partitions.Compile(query)
		matchesNegation, negationErr := Partitions.Compile("not ( " + strings.TrimSpace(query) + " )")
		if err != nil || negationErr != nil {
			return
		}
		if strings.Contains(query, `"`) {
			return // a quote could swallow the closing bracket
		}

		if got := matches(samplePartitions[0]); got == matchesNegation(samplePartitions[0]) {
			t.Errorf("%q and its negation both give %t", query, got)
		}
	})
}

func TestMinISRFilters(t *testing.T) {
	// The topic's min.insync.replicas overrides the default of its leader, broker 1.
	minISR2 := &model.MinISR{Topics: map[string]int{"orders": 2}, Brokers: map[int32]int{1: 3}}
	capped := &model.MinISR{Brokers: map[int32]int{1: 5}, Capped: true}
	tests := []struct {
		name                           string
		minISR                         *model.MinISR
		isr                            []int32
		wantUnder, wantAt, wantUnknown bool
	}{
		{name: "under the minimum", minISR: minISR2, isr: []int32{1}, wantUnder: true},
		{name: "at the minimum", minISR: minISR2, isr: []int32{1, 2}, wantAt: true},
		{name: "above the minimum", minISR: minISR2, isr: []int32{1, 2, 3}},
		{name: "minimum capped at the replica count", minISR: capped, isr: []int32{1, 2, 3}, wantAt: true},
		{name: "no config for the topic or leader", minISR: &model.MinISR{}, isr: []int32{1}, wantUnknown: true},
		{name: "no configs at all", minISR: nil, isr: []int32{1}, wantUnknown: true},
	}
	isUnder := mustCompile(t, Partitions, "under-min-isr")
	isAt := mustCompile(t, Partitions, "at-min-isr")

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			partition := newPartition(model.TP("orders", 0), []int32{1, 2, 3}, model.LeaderAndIsr{Leader: 1, ISR: tt.isr})
			partition.MinISR = tt.minISR

			if got := isUnder(partition); got != tt.wantUnder {
				t.Errorf("under-min-isr: got %t, want %t", got, tt.wantUnder)
			}
			if got := isAt(partition); got != tt.wantAt {
				t.Errorf("at-min-isr: got %t, want %t", got, tt.wantAt)
			}

			reason := Partitions.Unknown("under-min-isr not at-min-isr")(partition)
			if (reason != "") != tt.wantUnknown {
				t.Errorf("got reason %q, want an unknown result: %t", reason, tt.wantUnknown)
			}
			// An unknown minimum doesn't matter if another term rules the partition out.
			if reason := Partitions.Unknown("at-min-isr topic=other")(partition); reason != "" {
				t.Errorf("query for another topic: got reason %q, want a known result", reason)
			}
		})
	}
}
