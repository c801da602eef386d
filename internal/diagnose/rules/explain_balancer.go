package rules

import (
	"fmt"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// BalancerWaitsForMoves is the word for a cause: an old controller balances nothing during a reassignment.
const BalancerWaitsForMoves = "balancer-waits-for-moves"

// A balancer describes the controller's automatic leader balancing. Unknown settings take Kafka's defaults.
type balancer struct {
	on, known  bool // whether it is on and its limit are
	percentage int
	seconds    int
	// paused tells that it does nothing now, and perhapsPaused that this depends on the release.
	// Kafka 3.3: KafkaController.checkAndTriggerAutoLeaderRebalance.
	paused, perhapsPaused bool
}

func (e *explainer) balancer() balancer {
	cfg := engine.DefaultConfig(0)
	b := balancer{percentage: cfg.ImbalancePercentage, seconds: int(cfg.ImbalanceCheckInterval / 1000)}
	on, onKnown := e.given().Switch(config.AutoRebalance)
	b.on = on || !onKnown
	limitKnown := e.readIntConfig(config.ImbalancePercentage, &b.percentage)
	e.readIntConfig(config.ImbalanceInterval, &b.seconds)
	b.known = e.given().Complete() || onKnown && limitKnown
	if release := e.release(); b.on && !e.status().Self && e.view.ReassigningCount() > 0 && !release.Has(model.IBP_3_4_IV0) {
		b.paused = release.Lacks(model.IBP_3_4_IV0)
		b.perhapsPaused = !b.paused
	}
	return b
}

// readIntConfig looks up an integer broker config and reports whether its value is known. If so, it
// stores the value through the given pointer. Otherwise it leaves the destination unchanged.
func (e *explainer) readIntConfig(name string, into *int) (known bool) {
	v, _ := e.given().Lookup(name)
	n, err := strconv.Atoi(strings.TrimSpace(v.Text))
	if err == nil {
		*into = n
	}
	return err == nil
}

// promise returns a phrase that describes when automatic balancing runs, for use after "wait for".
// It returns "" if balancing is disabled or paused.
func (b balancer) promise() string {
	if !b.on || b.paused {
		return ""
	}
	text := fmt.Sprintf("automatic balancing, which runs every %d s", b.seconds)
	if !b.known {
		text += " if enabled"
	}
	if b.perhapsPaused {
		text += " (before Kafka 3.4, only while no partition is being reassigned)"
	}
	return text
}

// pausedBalancer returns a cause stating that automatic balancing is, or may be, suspended by
// running reassignments.
func (e *explainer) pausedBalancer(b balancer) model.Cause {
	var moves []model.TopicPartition
	x := model.Cause{What: BalancerWaitsForMoves, Holds: b.paused}
	for t := range e.view.Topics() {
		for n, p := range t.Partitions() {
			if tp := model.TP(t.Name, n); p.Reassigning {
				if moves = append(moves, tp); len(moves) <= FewLines {
					x.Evidence, x.BlockedBy = append(x.Evidence, e.assignmentEvidence(tp, p)), append(x.BlockedBy, "reassignment:"+tp.String())
				}
			}
		}
	}
	moving := fmt.Sprintf("while %s %s being reassigned", model.FirstOf(moves, FewLines, ", "), is(len(moves)))
	x.Subject = fmt.Sprintf("automatic balancing is suspended %s, as in all Kafka releases before 3.4", moving)
	if !b.paused {
		x.Subject = fmt.Sprintf("before Kafka 3.4, automatic balancing is suspended %s, and these brokers may be running any release "+
			"from %s", moving, e.release())
	}
	x.Resumes = append(advise("run the preferred election manually", "let the reassignment finish"), seePartition(moves[0])...)
	return x
}
