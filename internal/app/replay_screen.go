package app

import (
	"context"
	"errors"

	"kstate/internal/debug/replay"
	"kstate/internal/debug/timeline"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// ReplayScreen loads the recording specified by opt and returns a Screen for browsing it. The
// Screen runs until ctx is done.
func ReplayScreen(ctx context.Context, opt replay.RecordingOptions, t TimeOptions) (Screen, error) {
	opt.InferTransitions = true
	opt.MaxTransactions = int(t.HistoryBytes / replay.BytesPerTransaction)
	recording, err := replay.OpenRecording(ctx, opt)
	if err != nil {
		return Screen{}, err
	}
	loaded, err := recording.Load(recording.Span, t.HistoryBytes, recording.IsPastOpeningPoint)
	if err != nil {
		return Screen{}, err
	}
	records := loaded.Frame.History
	if t.Breakpoints != nil && !hasStacks(records) {
		if err := t.Breakpoints.RefuseMethods(); err != nil {
			return Screen{}, err
		}
	}

	// Choose the moment to show first. The operator may have asked for one, by time or by zxid.
	notices := &loaded.Frame.Notices
	t.start.Record = loaded.StartIndex
	wanted := recording.OpensAt
	if wanted != nil && !wanted.IsZxid {
		millis := wanted.Time.UnixMilli()
		if millis >= records.At(0).At && millis <= records.At(records.N-1).At {
			t.start.Time = millis
		} else {
			notices.Add(millis, model.Warn, "there are no records around "+wanted.String()+"; showing the nearest moment")
		}
	} else if wanted != nil && loaded.StartIndex > records.First {
		t.start.Time = records.Record(loaded.StartIndex - 1).At
	}

	const noTime = 0
	if loaded.OperatorNote != "" {
		notices.Add(noTime, model.Info, loaded.OperatorNote)
	}
	if *notices == nil {
		notices.Add(noTime, model.Info, "[ and ] jump between events, the log lists them, and @ jumps to a time")
	}

	// The recording's last moment serves as the present, which never changes and takes no commands.
	end := timeline.FrameAt(&loaded.Frame, records, loaded.LastKnownIndex)
	tree := timeline.Znodes(end)
	if tree == nil {
		tree = new(znodes.New())
	}
	snap := loaded.Snapshot(end, tree, opt.BrokerConfig).WithAnswers(loaded.Answers())
	end.Past = nil
	end.Notices = *notices

	frames := make(chan frame.Frame, 1)
	frames <- *end
	refuse := func(s command.Submission) { s.Reply(errors.New("a recording can't be changed")) }
	present := Screen{Frames: frames, Submit: refuse}
	return withForks(ctx, present, fixedSnapshot(snap), t), nil
}

// hasStacks reports whether any record has a call stack. Only the steps of kstate's engine do, so
// there are none in Kafka's logs or in an observer's journal.
func hasStacks(h history.View) bool {
	for i := range h.N {
		if h.At(i).CallStack != nil {
			return true
		}
	}
	return false
}
