package rules

// These tests check explanations that are derived from znodes. clusterOfReport loads a recorded
// cluster with a known problem (see report_files_test.go).

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

func TestExplanationJSONMatchesGolden(t *testing.T) {
	partition := mustExplain(t, OfCluster(clusterOfReport(t, "69-reassignment-target-dead")), model.PartitionSubject, "t-0")
	leadership := mustExplain(t, OfCluster(clusterOfReport(t, "35-auto-rebalance-imbalance")), model.LeadershipSubject, "")

	var got strings.Builder
	for _, e := range []*finding.Explanation{partition, leadership} {
		if err := WriteJSON(&got, e); err != nil {
			t.Fatal(err)
		}
	}

	checkGolden(t, "testdata/explanations.json", got.String())
}

func TestWriteTextCountsOmittedRows(t *testing.T) {
	e := mustExplain(t, OfCluster(clusterOfReport(t, "35-auto-rebalance-imbalance")), model.LeadershipSubject, "")

	const maxRows = 1
	var got strings.Builder
	if err := WriteText(&got, e, maxRows); err != nil {
		t.Fatal(err)
	}

	checkContains(t, "text", got.String(), "... and 2 more")
}

func TestUnknownSubjectSuggestsSimilarNames(t *testing.T) {
	checker := OfCluster(clusterOfReport(t, "01-delete-dead-replica-after-failover"))

	tests := []struct {
		kind           model.SubjectKind
		name           string
		wantSuggestion string // "" for none
	}{
		{model.TopicSubject, "ordrs", "orders"},
		{model.TopicSubject, "ORDERS", "orders"},
		{model.TopicSubject, "zzzzzz", ""},
		{model.PartitionSubject, "orders-9", "orders-0 to orders-2"},
		{model.PartitionSubject, "click-0", "clicks"},
		{model.ReplicaSubject, "orders-7@1", "orders-0 to orders-2"},
		{model.BrokerSubject, "77", "1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			subject, err := model.ParseSubject(tt.kind, tt.name)
			if err != nil {
				t.Fatal(err)
			}

			_, err = checker.Explain(subject)

			unknown, ok := errors.AsType[*UnknownError](err)
			if !ok {
				t.Fatalf("got error %v, want an UnknownError", err)
			}
			if tt.wantSuggestion == "" {
				checkEqual(t, "number of suggestions", len(unknown.Near), 0)
			} else {
				checkIncludes(t, "suggestions", unknown.Near, tt.wantSuggestion)
			}
		})
	}

	if _, err := checker.Explain(model.Subject{}); err == nil {
		t.Error("got no error for an empty subject")
	}
}

// A znode that kstate may not read is neither present nor missing. The explanation must admit that,
// and stay undecided unless it has found an error anyway.
func TestForbiddenZnodeIsReportedAsUnknown(t *testing.T) {
	topic := persistentZnode("/brokers/topics/t", `{"partitions":{"0":[1]}}`)
	broker := ephemeralZnode("/brokers/ids/1", `{"version":1,"host":"h","port":1}`)
	forbidden := func(path string) model.Znode { return model.Znode{Path: path, Err: "NoAuth", Code: model.CodeNoAuth} }

	tests := []struct {
		kind    model.SubjectKind
		name    string
		cluster *state.Cluster
	}{
		{model.TopicSubject, "t", newCluster(topic, forbidden("/admin/delete_topics"))},
		{model.TopicSubject, "u", newCluster(topic, forbidden("/brokers/topics"))},
		{model.PartitionSubject, "t-0", newCluster(topic, broker, forbidden("/brokers/topics/t/partitions/0/state"))},
		{model.PartitionSubject, "u-0", newCluster(forbidden("/brokers/topics/u"))},
		{model.ReplicaSubject, "t-0@1", newCluster(topic, forbidden("/brokers/ids"))},
		{model.BrokerSubject, "3", newCluster(topic, forbidden("/brokers/ids"))},
		{model.ControllerSubject, "", newCluster(topic, forbidden("/controller"))},
	}
	for _, tt := range tests {
		t.Run(tt.kind.String()+" "+tt.name, func(t *testing.T) {
			e := mustExplain(t, OfCluster(tt.cluster), tt.kind, tt.name)

			checkEqual(t, "Undecided", e.Undecided, !hasErrorFinding(e))
			saysUnknown := strings.Contains(e.Answer, "Cannot tell") || strings.Contains(e.Answer, "unknown")
			namesError := strings.Contains(strings.Join(e.NotKnown, " "), "NoAuth")
			if !saysUnknown && !namesError {
				t.Errorf("got answer %q and NotKnown %q, want one of them to admit the gap", e.Answer, e.NotKnown)
			}
		})
	}
}

// No controller can remove a deletion request whose znode has children.
func TestDeleteMarkerWithChildrenIsNotRemovable(t *testing.T) {
	cluster := newCluster(
		model.Znode{Path: "/admin/delete_topics/t"},
		model.Znode{Path: "/admin/delete_topics/t/x"},
		persistentZnode("/brokers/topics/t", `{"partitions":{}}`),
	)

	e := mustExplain(t, OfCluster(cluster), model.TopicSubject, "t")

	checkFound(t, e, true)
	checkCause(t, e, "delete-marker-not-removable")
	checkCause(t, e, "no-controller")
}

func TestMalformedControllerEpochIsNotBlamedForOfflinePartition(t *testing.T) {
	cluster := clusterOfReport(t, "20-isr-only-member-dead")
	cluster.Apply(persistentZnode(znode.ControllerEpochPath, "x"))

	e := mustExplain(t, OfCluster(cluster), model.PartitionSubject, "payments-0")

	checkEqual(t, "answer", e.Answer, "payments-0 is offline: its only in-sync replica is on broker 2, which is down")
}

// Before Kafka 3.7, a topic with fewer replicas than min.insync.replicas rejects producers. If the
// release is unknown, kstate only warns.
func TestMinISRAboveReplicaCountDependsOnRelease(t *testing.T) {
	const registration = `{"version":4,"host":"a","port":9092,"endpoints":["PLAINTEXT://a:9092"],` +
		`"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"jmx_port":-1,"timestamp":"1"}`
	tp := model.TP("t", 0)
	znodes := map[string]string{
		"/brokers/ids/1":                  registration,
		"/controller_epoch":               "1",
		"/brokers/topics/t":               `{"version":2,"partitions":{"0":[1]},"adding_replicas":{},"removing_replicas":{}}`,
		znode.TopicPartitionStatePath(tp): `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`,
		znode.TopicConfigPath("t"):        `{"version":1,"config":{"min.insync.replicas":"2"}}`,
	}

	tests := []struct {
		name         string
		releases     model.ReleaseRange
		wantRejected bool
		wantWarning  bool
	}{
		{name: "3.3 or older", releases: model.ReleaseRange{}.Until(model.IBP_3_3_IV0), wantRejected: true, wantWarning: true},
		{name: "unknown release", releases: model.ReleaseRange{}, wantWarning: true},
		{name: "3.7 or newer", releases: model.ReleaseRange{}.Since(model.IBP_3_7_IV0)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			config := state.DefaultConfig()
			config.Inferred.Releases = tt.releases
			cluster := state.NewCluster(config)
			for path, data := range znodes {
				cluster.Apply(persistentZnode(path, data))
			}

			e := mustExplain(t, OfCluster(cluster), model.PartitionSubject, "t-0")
			checkEqual(t, "has the cause under-min-isr", hasCause(e, "under-min-isr"), tt.wantRejected)

			effective := cluster.MinISR().Effective("t", cluster.View().Partition(tp))
			checkEqual(t, "effective minimum exceeds the one replica", effective > 1, tt.wantRejected)

			warned := slices.ContainsFunc(OfCluster(cluster).Findings(), func(f finding.Finding) bool {
				return f.Kind == "min-isr-above-replicas" && f.Severity == finding.SeverityWarning
			})
			checkEqual(t, "has a warning", warned, tt.wantWarning)
		})
	}
}
