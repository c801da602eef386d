package panes

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the Step view's panes for a request: its title and stages, its partitions, and the
// leaders per broker. A request here is not a Kafka RPC. It is a unit of controller work that may
// span several events, such as draining a broker or handling its failure.

// RequestHeight is the number of rows for a request's title and stages.
const RequestHeight = 2

// taskLabels names each stage of a request, while it is in progress and once it is done.
var taskLabels = [...]stageLabel{
	story.Reorders:        {"reordering replicas", "replicas reordered"},
	story.TakesOffline:    {"taking partitions offline", "partitions offline"},
	story.ElectsLeaders:   {"electing leaders", "leaders elected"},
	story.StopsReplicas:   {"taking replicas offline", "replicas offline"},
	story.AwaitsExit:      {"awaiting exit", "stopped"},
	story.Announces:       {"notifying brokers", "brokers notified"},
	story.StartsReplicas:  {"bringing replicas online", "replicas online"},
	story.AddsReplicas:    {"adding replicas", "replicas added"},
	story.Copies:          {"copying logs", "logs copied"},
	story.SwitchesOver:    {"switching over", "switched over"},
	story.RemovesReplicas: {"removing old replicas", "old replicas removed"},
}

// DrawRequest draws the title and progress of request r. If r is nil, it draws only a generic title.
// clock formats a Unix time for display.
func DrawRequest(a area, f *model.Frame, following *story.Following, r *story.Request,
	clock func(millis int64) string) {
	const indent = 3 // aligns a sentence with a row of stages

	election := following.Election(f)
	if r == nil {
		a.Title("Controller steps", false, "")
		return
	}

	info := ""
	if r.At > 0 {
		info = clock(r.At)
	}
	if batches := batchProgress(f, r); batches != nil && !batches.Over && batches.Of > 1 {
		info += ", batch " + itoa(batches.Batch+1) + " of " + itoa(batches.Of)
	}
	title := words.Capitalized(requestTitle(f, r, election))
	titleWidth := a.W - frameWidth - canvas.Width(info) - columnGap
	a = a.Title(fitNames(f, title, titleWidth), true, info)

	switch {
	case r.Kind == story.Elects:
		a.PutLine(0, electionStages(f, election, "written to ZooKeeper"))
	case r.Tasks() != nil:
		a.PutLine(0, requestStages(f, r, following.Stage(f, r), election))
	case r.Kind == story.BrokerKilled:
		a.Put(indent, 0, faint, "The controller will notice when the broker's ZooKeeper session expires.")
	case r.Kind == story.ChangesISRs:
		a.Put(indent, 0, faint, "Leaders report their in-sync followers, and the controller records them.")
	}

	// This row is visible only if the area is taller than RequestHeight.
	if f.Event != nil {
		a.Put(indent, 1, faint, runningEventText(f.Event.Event))
	}
}

// batchProgress returns the progress of r's batches if r is a leadership change, such as a drain.
// It returns nil for other requests, if f shows the past, or if f has no progress to report.
func batchProgress(f *model.Frame, r *story.Request) *model.BatchProgress {
	if !r.IsLeaderChange || f.Past != nil {
		return nil
	}
	return f.Batches
}

func runningEventText(event model.Event) string {
	// Kafka has no event for an election that kstate's operator starts.
	if _, ok := event.(*model.OperatorElection); ok {
		return "Event: kstate's equivalent of Kafka's onReplicaElection"
	}
	return "Event: " + event.String()
}

// requestStages returns the row of r's stages. current is the index of the stage in progress, and e
// is the request's last election, or nil.
func requestStages(f *model.Frame, r *story.Request, current int, e *story.Election) line {
	var stages []line
	for i, task := range r.Tasks() {
		stage := stageLine(taskLabels[task], i, current)

		// Two kinds of stage can have more to say than their labels.
		switch {
		case task == story.Reorders:
			reordered, total := r.Reordered(f)
			if rejected := r.RejectedReorders(f); rejected > 0 {
				stage = line{{bad, "✗ " + itoa(rejected) + " not reordered"}}
			} else if i == current && total > 1 {
				stage = append(stage, span{plain, ": " + itoa(reordered) + " of " + itoa(total)})
			}
		case task == story.ElectsLeaders && i < current:
			stage = finishedElectionStage(f, r, e)
		}
		stages = append(stages, stage)
	}
	return joinStages(stages...)
}

// finishedElectionStage says how the stage that elects r's leaders has ended. e is the request's last
// election, or nil.
func finishedElectionStage(f *model.Frame, r *story.Request, e *story.Election) line {
	if e == nil && r.Kind != story.MovesLeaders {
		return doneStage("no leader change")
	}
	if batches := batchProgress(f, r); batches != nil && batches.Over && batches.Level >= model.Warn {
		return line{{bad, "✗ not all as planned"}, {plain, "; "}, {keyName, "N"}, {plain, " for details"}}
	}
	if e != nil {
		written := e.Elected() - e.Unwritten
		if failed := e.Count() - written; failed > 0 {
			return line{{bad, "✗ " + itoa(failed) + " not elected"}}
		}
	}
	return doneStage(taskLabels[story.ElectsLeaders].done)
}

// requestTitle says what was requested, or what has happened to the cluster. e is the request's last
// election, or nil.
func requestTitle(f *model.Frame, r *story.Request, e *story.Election) string {
	switch {
	case r.IsLeaderChange:
		return r.What
	case r.Kind == story.Elects:
		return electionRequestTitle(r, e)
	case r.Kind == story.Reassigns:
		return reassignmentTitle(r)
	case r.Kind == story.Abandons:
		// The dashboard's "Last" row already says what was abandoned.
		return "new controller epoch"
	}

	if verb := brokersVerb(r); verb != "" && r.Brokers != nil {
		return words.BrokersText(r.Brokers) + " " + verb
	}
	return narration.EventTitle(narration.EpisodeAt(f, r.First, r.Cause))
}

// brokersVerb says what has happened to r's brokers, such as "went down". It returns "" for a kind
// of request that isn't about brokers.
func brokersVerb(r *story.Request) string {
	isSingle := len(r.Brokers) == 1
	switch r.Kind {
	case story.BrokerKilled:
		if isSingle {
			return "was killed"
		}
		return "were killed"
	case story.BrokerFails:
		return "went down"
	case story.BrokerShutsDown:
		if isSingle {
			return "shutdown"
		}
		return "shut down"
	case story.BrokerStarts:
		return "came up"
	case story.ChangesISRs:
		if r.LeavesISRs {
			return "falling out of sync"
		}
		return "catching up"
	}
	return ""
}

// electionRequestTitle names the strategy and the trigger of a standalone election. e may be nil.
func electionRequestTitle(r *story.Request, e *story.Election) string {
	strategy := "leader"
	if requested, ok := r.Cause.(*model.OperatorElection); ok {
		strategy = narration.StrategyNames[requested.Strategy]
	} else if e != nil && e.Strategy != unrecordedStrategy {
		strategy = narration.StrategyNames[e.Strategy]
	}

	switch r.Cause.State() {
	case model.StateAutoLeaderBalance:
		return "automatic " + strategy + " election"
	case model.StateManualLeaderBalance:
		return "manual " + strategy + " election"
	}
	return strategy + " election after enabling unclean elections"
}

// reassignmentTitle describes a reassignment in as much detail as is known.
func reassignmentTitle(r *story.Request) string {
	if r.Count == 0 {
		return "reassignment"
	}
	if r.Count > 1 || len(r.Partitions) == 0 {
		return "reassignment of " + model.Plural(r.Count, "partition")
	}

	partition := r.Partitions[0]
	name := partition.TopicPartition.String()
	if partition.Target == nil {
		return "reassignment of " + name
	}
	return "move " + name + " to " + words.BrokersText(partition.Target)
}

// DrawRequestGrid draws the replica grid for r's partitions, marking their old and new leaders. If
// e is not nil, the grid always includes e.Selected, the partition shown in the election pane.
func DrawRequestGrid(a area, f *model.Frame, r *story.Request, e *story.Election, failed ...model.Replica) {
	var rows []GridRow
	for _, partition := range r.Partitions {
		if row, ok := existingRow(f, partition.TopicPartition); ok && len(rows) < a.H {
			row.change = partition.Leaders(f)
			row.failed = failed
			rows = append(rows, row)
		}
	}

	total := max(r.Count, len(rows))
	if e != nil {
		// The grid uses one row for its header, and may need another to count the omitted partitions.
		const headerAndFooterRows = 2
		ensureVisible(f, rows, a.H-headerAndFooterRows, e.Selected.TopicPartition)

		// Until the election is written, the request has counted only its first partitions.
		total = max(total, e.Count())
	}
	pane := gridPane{rows: rows, total: total, brokers: f.Brokers, labels: labelByName}
	pane.draw(a, f)
}

// ensureVisible moves the partition's row into the last visible position, unless it already comes
// earlier. It does nothing if the rows don't reach that position.
func ensureVisible(f *model.Frame, rows []GridRow, visible int, partition model.TopicPartition) {
	if visible <= 0 || visible > len(rows) {
		return
	}

	last := visible - 1
	i := slices.IndexFunc(rows, func(row GridRow) bool { return row.Name == partition })
	switch {
	case i > last:
		rows[last], rows[i] = rows[i], rows[last]
	case i < 0:
		if row, ok := existingRow(f, partition); ok {
			rows[last] = row
		}
	}
}

// existingRow returns the grid row for a partition, or false if f has no assignment for it.
func existingRow(f *model.Frame, tp model.TopicPartition) (GridRow, bool) {
	if p := f.Cluster().Partition(tp); p == nil || p.Assignment == nil {
		return GridRow{}, false
	}
	return GridRowOf(f, facts.PartitionRowOf(f, tp)), true
}

// DrawElectionLeaders draws how election e changes each broker's leader count. If e is nil or its effect
// isn't fully known, it draws only the current counts.
func DrawElectionLeaders(a area, f *model.Frame, e *story.Election) {
	if e == nil || e.Unwritten > 0 || e.Partial || e.Selected.Was == nil {
		DrawBrokerBars(a, f)
		return
	}

	// The frame's counts include the election once it is written. If kstate only observes the
	// controller, it has seen the write before it infers the election.
	isWritten := e.Stage(f) >= story.Written
	countsIncludeElection := isWritten || f.Mode.Beside()

	counts := LeadersNow(f)
	for i, current := range counts {
		gain := e.Gains[current.Broker]
		before := current.Before
		if !f.Cluster().IsLiveOrShuttingDown(current.Broker) {
			// Count only what a dead broker loses in this election. It loses the rest a step later.
			before = max(0, -gain)
		} else if countsIncludeElection {
			before = max(0, before-gain)
		}
		counts[i] = NewLeaderCount(current.Broker, before, max(0, before+gain))
	}

	label := NowAndAfter
	if isWritten {
		label = beforeAndNow
	}
	DrawLeaderChanges(a, f, label, counts)
}
