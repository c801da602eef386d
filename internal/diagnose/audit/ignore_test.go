package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestParseIgnore(t *testing.T) {
	const kind = string(rules.OfflinePartition)
	for name, row := range map[string]struct {
		text    string
		want    Ignore
		wantErr string
	}{
		"all topics":      {text: kind, want: Ignore{Kind: rules.OfflinePartition}},
		"one topic":       {text: kind + ":t", want: Ignore{Kind: rules.OfflinePartition, Topic: "t"}},
		"an empty topic":  {text: kind + ":", wantErr: "the topic is missing"},
		"a misspelt kind": {text: kind + "s", wantErr: "did you mean " + kind + "?"},
		"an unknown kind": {text: "zzzzzzzz", wantErr: "kstate help findings lists them"},
	} {
		got, err := ParseIgnore(row.text)

		if got != row.want || (err == nil) != (row.wantErr == "") || (err != nil && !strings.Contains(err.Error(), row.wantErr)) {
			t.Errorf("%s: got %+v and the error %v, want %+v and the error %q", name, got, err, row.want, row.wantErr)
		}
	}
}

func TestCountedDropsAFindingOnlyIfAllItsTopicsAreIgnored(t *testing.T) {
	const kind = rules.UnderMinISR
	onlyT := IgnoreList{{Kind: kind, Topic: "t"}}
	brokerDown := IgnoreList{{Kind: rules.BrokerDown}}

	for name, row := range map[string]struct {
		kind    rules.Kind
		finding model.Finding
		ignore  IgnoreList
		counted bool
	}{
		"nothing is ignored":        {kind: kind, finding: model.Finding{Topic: "t"}, counted: true},
		"its kind is ignored":       {kind: kind, ignore: IgnoreList{{Kind: kind}}},
		"another kind is ignored":   {kind: kind, finding: model.Finding{Topic: "t"}, ignore: brokerDown, counted: true},
		"its topic is ignored":      {kind: kind, finding: model.Finding{Topic: "t"}, ignore: onlyT},
		"its partition is ignored":  {kind: kind, finding: model.Finding{Partition: "t-0"}, ignore: onlyT},
		"another topic is ignored":  {kind: kind, finding: model.Finding{Partition: "u-0"}, ignore: onlyT, counted: true},
		"it names no topic":         {kind: kind, ignore: onlyT, counted: true},
		"one of its two is ignored": {kind: kind, finding: model.Finding{Topics: []string{"t", "u"}}, ignore: onlyT, counted: true},

		"a replica of an ignored dead broker": {kind: rules.ReplicaOnMissingBroker, ignore: brokerDown},
		"a replica of another dead broker":    {kind: rules.ReplicaOnMissingBroker, ignore: onlyT, counted: true},
	} {
		row.finding.Kind = string(row.kind)
		r := Result{Audit: &Audit{Ignore: row.ignore}, Findings: []model.Finding{row.finding}}

		if got := len(r.Counted()) == 1; got != row.counted {
			t.Errorf("%s: got counted=%t, want %t", name, got, row.counted)
		}
	}
}

func TestCountedChecksThePartitionsThatABrokerReports(t *testing.T) {
	c := healthy()
	oldDamage[rules.FollowerNotFetching](c) // on u-0
	a := auditOf(t, c.Snapshot)
	r := Result{Audit: a, Findings: a.Check()}

	for topic, want := range map[string]bool{"t": true, "u": false} {
		r.Ignore = IgnoreList{{Kind: rules.FollowerNotFetching, Topic: topic}}
		if got := rules.First(r.Counted(), rules.FollowerNotFetching) != nil; got != want {
			t.Errorf("ignoring %s: got counted=%t, want %t", topic, got, want)
		}
	}
}

func TestIfDownAcceptsIgnoredHarmButNoLoss(t *testing.T) {
	offlineT := Ignore{Kind: rules.OfflinePartition, Topic: "t"}
	lastInSync := placedOn("3,1", 3, "3")

	for name, row := range map[string]struct {
		change func(*cluster)
		ignore Ignore
		want   string // how the answer for broker 3 begins
	}{
		"the partition goes offline": {change: lastInSync, ignore: offlineT, want: "safe: apart from t-0,"},
		"another topic is ignored": {
			change: lastInSync, ignore: Ignore{Kind: rules.OfflinePartition, Topic: "u"}, want: "unsafe: 1 partition would go offline",
		},
		"it loses its only candidate": {
			change: placedOn("3,4", model.NoLeader, "3"), ignore: offlineT, want: "safe: apart from t-0,",
		},
		"it rejects writes": {
			change: withMinISR("t", "3"), ignore: Ignore{Kind: rules.UnderMinISR}, want: "safe: apart from t-0,",
		},
		"it loses records": {
			change: inOrder(lastInSync, withUncleanElection("t")), ignore: offlineT, want: "unsafe: 1 partition would lose records",
		},
		"an unknown setting could make it lose records": {
			change: inOrder(lastInSync, withoutSettings), ignore: offlineT,
			want: "unknown: cannot tell whether it is safe to stop broker 3: t-0 would lose records unless",
		},
	} {
		r := resultAfter(t, row.change)
		r.Ignore = IgnoreList{row.ignore}

		o, err := r.IfDown(t.Context(), 3)

		if got := answerOf(o, err); !strings.HasPrefix(got, row.want) {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		} else if err == nil && o.Safe && !slices.Equal(o.Ignored, []string{"t-0"}) {
			t.Errorf("%s: got the ignored partitions %q, want t-0", name, o.Ignored)
		}
	}
}
