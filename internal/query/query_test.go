package query

import (
	"strings"
	"testing"

	"kstate/model"
)

func row(topic string, n int32, state model.PartitionState, leader int32, isr ...int32) Partition {
	return Partition{Name: model.TP(topic, n), Partition: &model.Partition{State: state, Assignment: &model.ReplicaAssignment{Replicas: []int32{1, 2, 3 + n}},
		Leadership: &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: leader, ISR: isr}}}}
}

var rows = []Partition{row("pay", 0, model.OnlinePartition, 1, 1, 2, 3), row("repay", 1, model.OfflinePartition, -1, 4), row("Offline.orders", 2, model.OnlinePartition, 2, 1, 2)}

func TestQueries(t *testing.T) {
	for query, want := range map[string]string{ // the numbers of the rows, or the error
		"": "012", "pay": "01", "PAY-1": "1", "orders": "2", "offline": "1", `"offline"`: "2", "!offline": "02", "not-preferred": "2", "not under-replicated": "01",
		"isr<3": "12", "isr < 3": "12", "isr=1": "1", "isr:1": "02", "isr<replicas": "12", "leader=-1": "1", "leader:02": "2",
		"broker:3": "0", "broker=3": "0", "broker!=3": "12", "broker>4": "2",
		"topic~^pay": "0", "(topic~^(re|Off))": "12", "topic=pay": "0", "state:off": "1",
		"not(offline)": "02", "ISR<3": "12", "Offline OR(orders)": "12",
		"pay online": "0", "offline or leader:2 isr:9": "1", "(offline or leader:2) not pay": "2", "offline || orders": "12",
		"isr<": "isr< needs a value", "isr<x": "isr needs a number", "isr~1": "isr needs a number", "isr~replicas": "isr needs a number", "nope:1": "there is no field nope", "offline:1": "write offline or",
		"state~^Off": "1", "state~zzz": "no state matches zzz", "state>3": "state has no order",
		"topic~[": "[ is not a regular", "(pay": "a bracket is missing", "pay or": "a bracket is missing",
	} {
		matches, err := Partitions.Compile(query)
		if err != nil {
			if !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: %v, want %s", query, err, want)
			}
			continue
		}
		got := ""
		for i, r := range rows {
			if matches(r) {
				got += string(rune('0' + i))
			}
		}
		if got != want {
			t.Errorf("%s matches %q, want %q", query, got, want)
		}
	}
}

// Each row matches either a query or its opposite, so nothing fails while it runs.
func FuzzCompile(f *testing.F) {
	for _, seed := range []string{"isr<3 or !offline", "topic~\\d broker>=2", "state>a", "a\\b\xff'"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, query string) {
		matches, err := Partitions.Compile(query)
		opposite, other := Partitions.Compile("not ( " + strings.TrimSpace(query) + " )")
		if err == nil && other == nil && !strings.Contains(query, `"`) && matches(rows[0]) == opposite(rows[0]) {
			t.Errorf("%q says the same as its opposite", query)
		}
	})
}

func TestMinISRFilters(t *testing.T) {
	row := func(least *model.MinISR, isr ...int32) Partition {
		l := &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: isr}}
		p := &model.Partition{State: model.OnlinePartition, Assignment: &model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}, Leadership: l}
		return Partition{Partition: p, Name: model.TP("orders", 0), MinISR: least}
	}
	two := &model.MinISR{Topics: map[string]int{"orders": 2}, Brokers: map[int32]int{1: 3}}
	under, _ := Partitions.Compile("under-min-isr")
	at, _ := Partitions.Compile("at-min-isr")
	for i, c := range []struct {
		p                  Partition
		under, at, unknown bool
	}{
		{p: row(two, 1), under: true},
		{p: row(two, 1, 2), at: true},
		{p: row(two, 1, 2, 3)},
		{p: row(&model.MinISR{Brokers: map[int32]int{1: 5}, Capped: true}, 1, 2, 3), at: true},
		{p: row(&model.MinISR{}, 1), unknown: true},
		{p: row(nil, 1), unknown: true},
	} {
		if why := Partitions.Unknown("under-min-isr not at-min-isr")(c.p); under(c.p) != c.under || at(c.p) != c.at || (why != "") != c.unknown {
			t.Errorf("case %d: under %v, at %v, unknown %q", i, under(c.p), at(c.p), why)
		}
		if why := Partitions.Unknown("at-min-isr topic=other")(c.p); why != "" {
			t.Errorf("case %d: %s", i, why)
		}
	}
}
