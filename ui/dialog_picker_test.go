package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestPickerOpenedDuringAFailoverFillsOnce(t *testing.T) {
	for name, openForm := range map[string]action{
		"delete":         deleteTopic,
		"add partitions": open(newAddPartitions),
		"reassign":       open(newReassign),
	} {
		for _, typed := range []string{"", "ord"} {
			t.Run(name+"/"+typed, func(t *testing.T) {
				failover := sample.LabFrame()
				failover.View = model.NewCluster().Freeze()
				s := newScreen(failover, 80, 24)
				openForm(s.dashboard)
				checkContains(t, "before the topics are read", s.pressKeys("'"+typed).text(), "no matches")

				s.setFrame(sample.LabFrame())
				if text := s.text(); strings.Contains(text, "no matches") || !strings.Contains(text, "orders") {
					t.Fatalf("the topics have been read, but are not offered:\n%s", text)
				}

				cluster := sample.Cluster()
				sample.AddTopic(cluster, "accord", []int32{1})
				later := sample.LabFrame()
				later.View = cluster.Freeze()
				s.setFrame(later)
				if text := s.text(); strings.Contains(text, "accord") {
					t.Errorf("a new topic moved the rows that the operator is choosing from:\n%s", text)
				}
			})
		}
	}
}
