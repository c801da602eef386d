package ui

import (
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// Kafka runs the offline and the controlled shutdown strategies when a broker fails or shuts down.
// So their tabs in the election dialog can be a what-if: a preview of what would happen if the
// selected broker stopped. Only in the lab, kstate's simulated cluster, can the operator then stop it.
//
// A tab remains a what-if until the operator leaves it. Otherwise, a partition that goes offline
// would turn y into a real election.

// beginWhatIf turns the tab into a what-if, if it has no real election to preview.
func (e *leaderElectionDialog) beginWhatIf(f *model.Frame) {
	if e.whatIf {
		return
	}
	nothingIsOffline := e.method == offlineMethod && f.Cluster().OfflinePartitionCount == 0
	if nothingIsOffline || e.method == controlledShutdownMethod {
		e.whatIf = true
		e.discardPreview()
	}
}

// stopCommand returns the lab's command that stops the broker as previewed, and a verb for it.
func (e *leaderElectionDialog) stopCommand() (command model.Command, verb string) {
	if e.method == controlledShutdownMethod {
		return model.ShutDownBroker{Broker: e.broker}, "shut down"
	}
	return model.KillBroker{Broker: e.broker}, "kill"
}

func (e *leaderElectionDialog) whatIfTitle() string {
	if e.method == controlledShutdownMethod {
		return "Simulation: what if broker " + itoa(e.broker) + " shuts down?"
	}
	return "Simulation: what if broker " + itoa(e.broker) + " fails?"
}

// pressInWhatIf handles the keys that mean something else in a what-if.
func (e *leaderElectionDialog) pressInWhatIf(d *dashboard, k tea.KeyPressMsg) (result outcome, handled bool) {
	switch k.String() {
	case "tab":
		e.showNextGroup()
		return outcome{}, true

	case "enter", "y", stepThroughKey.Key:
		if needsLab(d) != "" {
			e.message = span{warn, "Nothing was done: this is only a simulation. Press L to try it on a copy."}
			return outcome{}, true
		}
		command, _ := e.stopCommand()
		q := stopQuestion{question: newChangeQuestion(outcome{command: command}), whatIf: e}
		return outcome{open: q}, true
	}
	return outcome{}, false
}

// A stopQuestion is the dialog that confirms stopping a broker in the lab. It keeps its preview of
// the effects up to date while it is open.
type stopQuestion struct {
	*question
	whatIf *leaderElectionDialog // the dialog below
}

func (q stopQuestion) follow(d *dashboard) {
	// Only the top dialog is told of new frames, so pass this one on.
	e := q.whatIf
	e.follow(d)

	// Show the effects, unless the what-if has moved on to another broker.
	q.lines = describeChange(q.onYes.command)
	previewed, _ := e.stopCommand()
	if previewed == q.onYes.command && e.forecast != nil {
		effects := slices.Concat(e.forecast.outcome, e.forecast.risk)
		q.lines = append(q.lines, "", effects.Text())
	}
}

// whatIfKeys returns the keys for the footer of a what-if.
func (e *leaderElectionDialog) whatIfKeys(d *dashboard) []key.Help {
	// The lab can stop the broker. Any other mode can only try that on a simulated copy.
	tryKey := tryOnCopyKey
	inLab := needsLab(d) == ""
	if inLab {
		_, verb := e.stopCommand()
		tryKey = key.Help{Key: "enter", Desc: verb}
	}

	keys := []key.Help{brokerKeys, tryKey}
	if e.hasSeveralGroups() {
		keys = append(keys, key.Help{Key: "tab", Desc: "next group"})
	}
	keys = append(keys, e.toggleReasonsKeys(d)...)
	return append(keys, key.Help{Key: "j k", Desc: "row"}, strategyKeys, cancelKey)
}

// noStopHarm is the harm to a partition that only gets another leader when a broker stops.
const noStopHarm model.StopHarm = 0

// stopHarmPhrases complete the sentence "The partitions would ...".
var stopHarmPhrases = [...]string{
	noStopHarm:              "only change leader",
	model.StopRejectsWrites: "reject acks=all writes",
	model.StopTakesOffline:  "go offline",
	model.StopIsHeldUp:      "delay the shutdown, then go offline",
	model.StopLosesRecords:  "lose records",
}

// forecastOfStop formats the preview of a what-if for the dialog. The forecast has no command to run.
func forecastOfStop(f *model.Frame, p *model.ElectionPreview) *forecast {
	fc := &forecast{preview: p, leaders: p.Leaders}
	for _, group := range p.Groups {
		fc.groups = append(fc.groups, forecastGroup{
			title:     "Would " + stopHarmPhrases[group.Harm],
			count:     group.Count,
			blockedBy: model.NoBroker,
			rows:      intRangeSource{to: len(group.Shown)},
			unlisted:  group.Count - len(group.Shown),
			row: func(f *model.Frame, index int) forecastRow {
				return stopResultRow(f, &p.Results[group.Shown[index]])
			},
		})
	}

	for _, unknown := range p.Stop.Unknown {
		fc.warnings = append(fc.warnings, panes.WithAskKey(f, unknown, panes.AskKeyFromDialog))
	}

	// After a crash, writes stall until the controller notices that the broker is gone.
	stallsWrites := p.Stop.Stall != ""
	harms := describeStopHarms(p)
	switch {
	case harms != nil:
		fc.outcome = line{{bad, "Not safe: " + strings.Join(harms, "; ") + ". "}}
	case fc.warnings != nil:
		// It is unknown whether stopping is safe, so the first warning becomes the outcome.
		fc.outcome = line{{warn, words.Sentence(fc.warnings[0]) + " "}}
		fc.warnings = fc.warnings[1:]
	case stallsWrites:
		// Green would hide the difference from a controlled shutdown.
		fc.outcome = line{{plain, words.Sentence(p.Stop.Safe) + " "}}
	default:
		fc.outcome = line{{good, words.Sentence(p.Stop.Safe) + " "}}
	}
	if stallsWrites {
		fc.warnings = append(fc.warnings, words.Capitalized(p.Stop.Stall))
	}

	// There are no leader counts if the elections could not be simulated.
	if p.Leaders != nil {
		moved := 0
		for _, count := range p.Leaders {
			moved += count.Gains
		}
		fc.risk = line{{strong, model.Plural(moved, "leader") + " would move."}}
	}
	return fc
}

// describeStopHarms returns the reasons why it is unsafe to stop the broker, such as "2 partitions
// would go offline", or nil if none is known.
func describeStopHarms(p *model.ElectionPreview) []string {
	var harms []string
	for _, group := range p.Groups {
		if group.Harm == noStopHarm {
			continue
		}
		partitions := model.Plural(group.Count, "partition")
		if harms != nil { // each partition is in only one group
			partitions = itoa(group.Count) + " more"
		}
		harms = append(harms, partitions+" would "+stopHarmPhrases[group.Harm])
	}

	if p.Stop.Objection != "" {
		harms = slices.Insert(harms, 0, p.Stop.Objection)
	}
	return harms
}

// stopResultRow returns the row that shows and explains what the stop would do to one partition.
func stopResultRow(f *model.Frame, r *model.PreviewResult) forecastRow {
	verdict := &r.Verdict
	row := forecastRow{
		TopicPartition: r.TopicPartition,
		oldLeader:      r.OldLeader,
		newLeader:      verdict.Leader,
		detail:         "ISR " + model.JoinIDs(verdict.New.ISR),
		why:            describeCandidates(f, r.TopicPartition, verdict, model.LogEnds{}),
	}

	switch {
	case r.Harm == model.StopRejectsWrites:
		row.why = append(row.why, line{{bad, "With " + row.detail + ", it would " + stopHarmPhrases[r.Harm] + "."}})
	case r.Harm == model.StopLosesRecords:
		row.why = append(row.why, line{{bad, "The new leader may be missing records."}})
	case verdict.Why != "":
		row.why = append(row.why, line{{bad, words.Sentence(verdict.Why)}})
	}
	return row
}
