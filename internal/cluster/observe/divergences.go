package observe

import (
	"fmt"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// A divergence is a write to a partition's state that Kafka's controller, as kstate models it, would
// never have made. The shadow controller finds them, and this file tells the operator.

// reportDivergences emits an event for each divergence, but shows a notice only for the last.
func (o *Observer) reportDivergences(divergences []shadow.Divergence) {
	if len(divergences) == 0 {
		return
	}
	for _, d := range divergences {
		o.out.emit(Event{
			Type:     DivergedEvent,
			At:       d.At,
			What:     d.Text,
			Topic:    d.Topic,
			Subject:  d.Subject,
			Evidence: evidenceDiverged,
		})
	}

	last := divergences[len(divergences)-1]
	level := model.Warn
	text := "~ the controller did something unexpected with " + last.Subject + ": " + last.Text
	if o.mayPredateKafka24() {
		level = model.Info
		text = "~ this controller may be older than Kafka 2.4, and handles " + last.Subject +
			" in its own way: " + last.Text
	}
	if others := len(divergences) - 1; others > 0 {
		text += fmt.Sprintf(" (and %d more)", others)
	}
	o.out.notify(level, text)
}

// mayPredateKafka24 reports whether the cluster could be running a release older than Kafka 2.4.
// Those releases handle reassignments and deletions differently from kstate's shadow controller.
func (o *Observer) mayPredateKafka24() bool {
	return !state.InferTree(&o.tree).Releases().Has(model.IBP_2_4_IV0)
}
