package panes

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the title and the stages of a job in the Step view. A job is a unit of controller
// work that may span several events, such as draining a broker or handling its failure.

// JobHeight is the number of rows for a job's title and stages.
const JobHeight = 2

// jobStageLabels names each stage of a job, while it is in progress and once it is done.
var jobStageLabels = [...]stageLabel{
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

// DrawJob draws the title and progress of a job. If job is nil, it draws only a generic title.
// clock formats a Unix time for display.
func DrawJob(a area, f *frame.Frame, index *story.Index, job *story.Job, clock func(millis int64) string) {
	const indent = 3 // aligns a sentence with a row of stages

	election := index.Election(f)
	if job == nil {
		a.Title("Controller steps", false, "")
		return
	}

	info := ""
	if job.At > 0 {
		info = clock(job.At)
	}
	if batches := batchProgress(f, job); batches != nil && !batches.Over && batches.Of > 1 {
		info += ", batch " + text.Itoa(batches.Batch+1) + " of " + text.Itoa(batches.Of)
	}
	title := words.Capitalized(jobTitle(f, job, election))
	titleWidth := a.W - frameWidth - canvas.Width(info) - columnGap
	a = a.Title(fitNames(f, title, titleWidth), true, info)

	switch {
	case job.Kind == story.Elects:
		a.PutLine(0, electionStages(f, election, "written to ZooKeeper"))
	case job.Stages() != nil:
		a.PutLine(0, jobStages(f, job, index.Stage(f, job), election))
	case job.Kind == story.BrokerKilled:
		a.Put(indent, 0, faint, "The controller will notice when the broker's ZooKeeper session expires.")
	case job.Kind == story.ChangesISRs:
		a.Put(indent, 0, faint, "Leaders report their in-sync followers, and the controller records them.")
	}

	// This row is visible only if the area is taller than JobHeight.
	if f.Event != nil {
		a.Put(indent, 1, faint, runningEventText(f.Event.Event))
	}
}

// batchProgress returns the progress of the job's batches if it is a leadership change, such as a drain.
// It returns nil for other jobs, if f shows the past, or if f has no progress to report.
func batchProgress(f *frame.Frame, job *story.Job) *command.BatchProgress {
	if !job.IsLeaderChange || f.Past != nil {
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

// jobStages returns the row of the job's stages. current is the index of the stage in progress, and e
// is its last election, or nil.
func jobStages(f *frame.Frame, job *story.Job, current int, e *story.Election) line {
	var stages []line
	for i, stage := range job.Stages() {
		label := stageLine(jobStageLabels[stage], i, current)

		// Two kinds of stage can have more to say than their labels.
		switch {
		case stage == story.Reorders:
			reordered, total := job.Reordered(f)
			if rejected := job.RejectedReorders(f); rejected > 0 {
				label = line{{bad, "✗ " + text.Itoa(rejected) + " not reordered"}}
			} else if i == current && total > 1 {
				label = append(label, span{plain, ": " + text.Itoa(reordered) + " of " + text.Itoa(total)})
			}
		case stage == story.ElectsLeaders && i < current:
			label = finishedElectionStage(f, job, e)
		}
		stages = append(stages, label)
	}
	return joinStages(stages...)
}

// finishedElectionStage says how the stage that elects the job's leaders has ended. e is its last
// election, or nil.
func finishedElectionStage(f *frame.Frame, job *story.Job, e *story.Election) line {
	if e == nil && job.Kind != story.MovesLeaders {
		return doneStage("no leader change")
	}
	if batches := batchProgress(f, job); batches != nil && batches.Over && batches.Level >= model.Warn {
		return line{{bad, "✗ not all as planned"}, {plain, "; "}, {keyName, "N"}, {plain, " for details"}}
	}
	if e != nil {
		written := e.Elected() - e.Unwritten
		if failed := e.Count() - written; failed > 0 {
			return line{{bad, "✗ " + text.Itoa(failed) + " not elected"}}
		}
	}
	return doneStage(jobStageLabels[story.ElectsLeaders].done)
}
