package rules

import (
	"io"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// FuzzExplain puts arbitrary data into one znode of a report (see report_files_test.go). Explaining
// the cluster and printing the result must not panic, and a problem must come with a cause.
func FuzzExplain(f *testing.F) {
	reports := loadAllReports(f)
	for reportIndex, r := range reports {
		if r.isLarge() {
			continue
		}
		// Every go test runs all seeds, so add only a fifth of the znodes.
		for znodeIndex, z := range r.tree.Znodes {
			if znodeIndex%5 == reportIndex%5 {
				f.Add(uint8(reportIndex), uint16(znodeIndex), z.Data)
			}
		}
	}

	f.Fuzz(func(t *testing.T, reportIndex uint8, znodeIndex uint16, data []byte) {
		tree := *reports[int(reportIndex)%len(reports)].tree
		if len(tree.Znodes) == 0 {
			return
		}
		tree.Znodes = slices.Clone(tree.Znodes)
		tree.Znodes[int(znodeIndex)%len(tree.Znodes)].Data = data
		cluster := state.ClusterOf(tree.Snapshot())

		checker := OfCluster(cluster)
		for _, subject := range subjectsToFuzz(cluster.View()) {
			e, err := checker.Explain(subject)
			if err != nil {
				continue // the subject may not exist
			}

			if err := WriteText(io.Discard, e, 40); err != nil {
				t.Fatal(err)
			}
			if err := WriteJSON(io.Discard, e); err != nil {
				t.Fatal(err)
			}
			if e.Found && len(e.Causes) == 0 {
				t.Errorf("%+v: a problem was found, but no cause is given", subject)
			}
		}
	})
}

// subjectsToFuzz returns the controller, the leadership, all topics and live brokers, and up to 20
// partitions. For each partition it adds the replica on broker 1, whether or not that exists.
func subjectsToFuzz(view *model.View) []model.Subject {
	subjects := []model.Subject{{Kind: model.ControllerSubject}, {Kind: model.LeadershipSubject}}

	partitions := 0
	for topic := range view.Entries() {
		subjects = append(subjects, model.Subject{Kind: model.TopicSubject, Topic: topic.Name})
		for n := range topic.Entries() {
			partitions++
			if partitions > 20 {
				break
			}
			subjects = append(subjects,
				model.Subject{Kind: model.PartitionSubject, Topic: topic.Name, Partition: n},
				model.Subject{Kind: model.ReplicaSubject, Topic: topic.Name, Partition: n, Broker: 1},
			)
		}
	}

	for _, broker := range view.Brokers() {
		subjects = append(subjects, model.Subject{Kind: model.BrokerSubject, Broker: broker.ID})
	}
	return subjects
}
