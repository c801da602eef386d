package debugger

import (
	"fmt"

	"kstate/internal/cluster/report"
	"kstate/model"
)

// electionsNamed is how many partitions the result of an election names.
const electionsNamed = 3

// noteElection tells the operator what has come of their election, at the end of its event.
func (s *Session) noteElection(at model.Step) {
	switch at := at.(type) {
	case *model.Begin:
		if _, ok := at.Event.Event.(*model.OperatorElection); ok {
			s.beforeElection = s.opt.Engine.View()
		}
	case *model.End:
		if e, ok := at.Event.Event.(*model.OperatorElection); ok {
			s.notice(model.Info, electionResult(e, s.beforeElection, s.opt.Engine.View()))
			s.beforeElection = nil
		}
	}
}

func electionResult(e *model.OperatorElection, before, after *model.View) string {
	var moved []string
	for _, tp := range e.Partitions {
		if a, b := before.Partition(tp), after.Partition(tp); a != nil && b != nil && a.Leader() != b.Leader() {
			moved = append(moved, fmt.Sprintf("%s: %s", tp, report.LeaderChange(a.Leader(), b.Leader())))
		}
	}
	if moved == nil {
		return fmt.Sprintf("the %s election has changed no leader", e.Strategy)
	}
	return model.FirstOf(moved, electionsNamed, ", ")
}
