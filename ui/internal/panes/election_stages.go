package panes

import (
	"kstate/internal/util/text"
	"kstate/model/frame"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// electionStages returns the row of an election's stages. The controller chooses the leaders, writes
// them to ZooKeeper and notifies the brokers. writeLabel names the second stage. e is nil before the
// election has begun.
//
// One key press takes the debugger through both the write and the notification. They therefore
// appear as a single stage while both are pending, and again when both have succeeded.
func electionStages(f *frame.Frame, e *story.Election, writeLabel string) line {
	const notifyLabel = "brokers notified"

	stage := story.Choosing
	if e != nil {
		stage = e.Stage(f)
	}
	chosen := doneStage("chosen")
	switch {
	case stage == story.Choosing:
		return joinStages(activeStage("choosing"), pendingStage(writeLabel+" and "+notifyLabel))
	case e.Elected() == 0:
		return joinStages(line{{bad, "✗ "}, {plain, "no eligible leader"}}, line{{faint, "nothing to write"}})
	case stage == story.Chosen:
		return joinStages(chosen, pendingStage(writeLabel+" and "+notifyLabel))
	}

	// ZooKeeper has responded to the writes, some of which may have failed.
	written := doneStage(writeLabel)
	if e.Unwritten == e.Elected() {
		written = line{{bad, "✗ not written"}}
	} else if e.Unwritten > 0 {
		succeeded := e.Elected() - e.Unwritten
		written = line{{warn, "● " + text.Itoa(succeeded) + " of " + text.Itoa(e.Elected()) + " " + writeLabel}}
	}
	if stage != story.BrokersNotified {
		return joinStages(chosen, written, pendingStage(notifyLabel))
	}

	// The controller has sent its requests. If kstate only observes the controller, it has inferred that.
	if brokers := unresponsiveBrokers(f); brokers != nil {
		return joinStages(chosen, written, line{{warn, "● no response from " + words.BrokersText(brokers)}})
	}
	notified := words.MarkInferred(notifyLabel, f.Mode.Observes())
	if e.Unwritten > 0 {
		return joinStages(chosen, written, doneStage(notified))
	}
	return joinStages(chosen, doneStage(writeLabel+" and "+notified))
}

// titleBarStages returns the election's stages for the pane's title bar, or nil if the pane of
// the job already shows the progress. The job may be nil.
func titleBarStages(f *frame.Frame, e *story.Election, job *story.Job) line {
	if job != nil && job.Kind == story.Elects {
		return nil
	}

	space := span{plain, " "}
	stages := electionStages(f, e, "written")
	if unresponsiveBrokers(f) != nil && e.Stage(f) == story.BrokersNotified {
		// The last stage names those brokers, which leaves no room for the other stages.
		return line{space, stages[len(stages)-1], space}
	}
	if job != nil && job.Stages() != nil {
		return nil
	}

	stages[0] = space // replaces the row's indentation
	return append(stages, space)
}

// unresponsiveBrokers returns the brokers that leave the controller's requests unanswered, because
// they are cut off or silent. It returns nil if f shows the past.
func unresponsiveBrokers(f *frame.Frame) []int32 {
	if f.Past != nil {
		return nil
	}

	var brokers []int32
	for _, channel := range f.Channels {
		isCutOff := channel.Depth > 0 && !channel.Connected
		if isCutOff || channel.Silent(f.Now) > 0 {
			brokers = append(brokers, channel.Broker)
		}
	}
	return brokers
}
