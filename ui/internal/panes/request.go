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

// This file is the part of the Step view that follows a request: its head, its partitions, and the leaders.

// RequestHeight is a title and the stages.
const RequestHeight = 2

// taskWords name each stage while it is under way, and after it.
var taskWords = [...][2]string{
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

// stageLine are those of the stage number i, if the one under way has the number at.
func stageLine(words [2]string, i, at int) line {
	switch {
	case i < at:
		return line{{good, "✓ "}, {plain, words[1]}}
	case i == at:
		return line{{warn, "● "}, {strong, words[0]}}
	}
	return line{{faint, "○ " + words[1]}}
}

// joinStages puts stages into one row.
func joinStages(stages ...line) line {
	l := line{{plain, "   "}}
	for i, stage := range stages {
		if i > 0 {
			l = append(l, span{border, " ─ "})
		}
		l = append(l, stage...)
	}
	return l
}

// DrawRequest draws the title and progress of request r. If r is nil, it draws only a generic title.
func DrawRequest(a area, f *model.Frame, following *story.Following, r *story.Request, clock func(millis int64) string) {
	e := following.Election(f)
	if r == nil {
		a.Title("Controller steps", false, "")
		return
	}
	info := ""
	if r.At > 0 {
		info = clock(r.At)
	}
	if p := f.Batches; r.What != "" && f.Past == nil && p != nil && !p.Over && p.Of > 1 {
		info += ", batch " + itoa(p.Batch+1) + " of " + itoa(p.Of)
	}
	title := words.FitNames(f.Cluster(), line{{plain, words.Capitalized(requestTitle(f, r, e))}}, a.W-frameWidth-canvas.Width(info)-columnGap)
	a = a.Title(title.Text(), true, info)
	if f.Event != nil {
		text := "Event: " + f.Event.Event.String()
		if _, isOwn := f.Event.Event.(*model.OperatorElection); isOwn {
			text = "Event: kstate's equivalent of Kafka's onReplicaElection"
		}
		a.Put(3, 1, faint, text)
	}
	switch {
	case r.Kind == story.Elects:
		a.PutLine(0, electionStages(f, e, "written to ZooKeeper"))
	case r.Tasks() != nil:
		a.PutLine(0, requestStages(f, r, following.Stage(f, r), e))
	case r.Kind == story.BrokerKilled:
		a.Put(3, 0, faint, "The controller will notice when the broker's ZooKeeper session expires.")
	case r.Kind == story.ChangesISRs:
		a.Put(3, 0, faint, "Leaders report their in-sync followers, and the controller records them.")
	}
}

// requestStages shows the stage number at. e is the request's last election, or nil.
func requestStages(f *model.Frame, r *story.Request, at int, e *story.Election) line {
	var stages []line
	for i, task := range r.Tasks() {
		stage := stageLine(taskWords[task], i, at)
		switch n, of := r.Reordered(f); {
		case task == story.Reorders && r.RejectedReorders(f) > 0:
			stage = line{{bad, "✗ " + itoa(r.RejectedReorders(f)) + " not reordered"}}
		case task == story.Reorders && i == at && of > 1:
			stage = append(stage, span{plain, ": " + itoa(n) + " of " + itoa(of)})
		case task != story.ElectsLeaders || i >= at:
		case e == nil && r.Kind != story.MovesLeaders:
			stage = line{{good, "✓ "}, {plain, "no leader change"}}
		case r.What != "" && f.Past == nil && f.Batches != nil && f.Batches.Over && f.Batches.Level >= model.Warn:
			stage = line{{bad, "✗ not all as planned"}, {plain, "; "}, {keyName, "N"}, {plain, " for details"}}
		case e != nil && e.Count() > e.Elected()-e.Unwritten:
			stage = line{{bad, "✗ " + itoa(e.Count()-e.Elected()+e.Unwritten) + " not elected"}}
		}
		stages = append(stages, stage)
	}
	return joinStages(stages...)
}

// requestTitle says what was requested, or what has happened to the cluster. e is the request's last election, or nil.
func requestTitle(f *model.Frame, r *story.Request, e *story.Election) string {
	brokers := func(one, several string) string {
		if len(r.Brokers) == 1 {
			return words.BrokersText(r.Brokers) + " " + one
		}
		return words.BrokersText(r.Brokers) + " " + several
	}
	switch {
	case r.What != "":
		return r.What
	case r.Kind == story.Elects:
		return electionRequestTitle(r, e)
	case r.Kind == story.Reassigns:
		return reassignmentTitle(r)
	case r.Kind == story.Abandons:
		return "new controller epoch" // The Last row already says what was abandoned.
	case r.Brokers == nil:
	case r.Kind == story.BrokerKilled:
		return brokers("was killed", "were killed")
	case r.Kind == story.BrokerFails:
		return brokers("went down", "went down")
	case r.Kind == story.BrokerShutsDown:
		return brokers("shutdown", "shut down")
	case r.Kind == story.BrokerStarts:
		return brokers("came up", "came up")
	case r.Kind == story.ChangesISRs && r.Leaves:
		return brokers("falling out of sync", "falling out of sync")
	case r.Kind == story.ChangesISRs:
		return brokers("catching up", "catching up")
	}
	return narration.EventTitle(narration.EpisodeAt(f, r.First, r.Cause))
}

func electionRequestTitle(r *story.Request, e *story.Election) string {
	strategy := "leader"
	if asked, ok := r.Cause.(*model.OperatorElection); ok {
		strategy = narration.StrategyWords[asked.Strategy]
	} else if e != nil && e.Strategy != 0 {
		strategy = narration.StrategyWords[e.Strategy]
	}
	switch r.Cause.State() {
	case model.StateAutoLeaderBalance:
		return "automatic " + strategy + " election"
	case model.StateManualLeaderBalance:
		return "manual " + strategy + " election"
	}
	return strategy + " election after enabling unclean elections"
}

func reassignmentTitle(r *story.Request) string {
	switch {
	case r.Count == 0:
		return "reassignment"
	case r.Count > 1 || len(r.Partitions) == 0:
		return "reassignment of " + model.Plural(r.Count, "partition")
	case r.Partitions[0].Target == nil:
		return "reassignment of " + r.Partitions[0].TopicPartition.String()
	}
	return "move " + r.Partitions[0].TopicPartition.String() + " to " + words.BrokersText(r.Partitions[0].Target)
}

// DrawRequestGrid draws the replica grid for r's partitions, marking their old and new leaders. If
// e is not nil, the grid always includes e.Selected, the partition shown in the election pane.
func DrawRequestGrid(a area, f *model.Frame, r *story.Request, e *story.Election, failed ...model.Replica) {
	var rows []GridRow
	for _, p := range r.Partitions {
		if row, ok := existingRow(f, p.TopicPartition); ok && len(rows) < a.H {
			row.change = p.Leaders(f)
			row.failed = failed
			rows = append(rows, row)
		}
	}
	if last := a.H - titleAndHeaderRows - 1; e != nil && last >= 0 && last < len(rows) {
		selected := func(row GridRow) bool { return row.Name == e.Selected.TopicPartition }
		if at := slices.IndexFunc(rows, selected); at > last {
			rows[last], rows[at] = rows[at], rows[last]
		} else if row, ok := existingRow(f, e.Selected.TopicPartition); at < 0 && ok {
			rows[last] = row
		}
	}
	total := max(r.Count, len(rows))
	if e != nil { // until it is written, the request has counted only its first partitions
		total = max(total, e.Count())
	}
	drawGridPane(a, f, rows, total, f.Brokers, labelByName)
}

func existingRow(f *model.Frame, tp model.TopicPartition) (GridRow, bool) {
	if p := f.Cluster().Partition(tp); p == nil || p.Assignment == nil {
		return GridRow{}, false
	}
	return GridRowOf(f, facts.PartitionRowOf(f, tp)), true
}

// DrawLeaderBars draws how election e changes each broker's leader count. If e is nil or its effect
// isn't fully known, it draws only the current counts.
func DrawLeaderBars(a area, f *model.Frame, e *story.Election) {
	if e == nil || e.Unwritten > 0 || e.Partial || e.Selected.Was == nil {
		DrawBrokerBars(a, f)
		return
	}
	written := e.Stage(f) >= story.Written
	counts := LeadersNow(f)
	for i, c := range counts {
		before := c.Before
		if written || f.Mode.Beside() { // an observer has seen the write before it has inferred the election
			before = max(0, before-e.Gains[c.Broker])
		}
		if !f.Cluster().IsLiveOrShuttingDown(c.Broker) { // it loses the others a step later
			before = max(0, -e.Gains[c.Broker])
		}
		counts[i] = LeaderCount(c.Broker, before, max(0, before+e.Gains[c.Broker]))
	}
	if written {
		DrawLeaders(a, f, beforeAndNow, counts)
	} else {
		DrawLeaders(a, f, NowAndAfter, counts)
	}
}
