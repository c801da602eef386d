package engine

import "kstate/model"

// UncleanElections counts unclean elections as Kafka's meter does, which includes failed
// attempts.
func UncleanElections(steps []model.Step) int {
	n := 0
	for _, s := range steps {
		if e, ok := s.(*model.Elect); ok && e.Verdict.Unclean {
			n++
		}
	}
	return n
}
