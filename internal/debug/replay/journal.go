package replay

import (
	"errors"
	"fmt"
	"io"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/model/frame"
)

// A journalOpener returns a new reader, positioned at the start of the journal, each time it is called.
type journalOpener func() (*journal.Reader, error)

// newJournalSource returns the source for a journal, which is kstate's own recording of a controller's
// inputs and steps.
//
// Playback shows every record in the journal. If possible, it also reruns the inputs on this release's
// controller engine. While the engine takes the recorded steps, playback can add details that weren't
// recorded, and the user can start a simulation from a copy of the controller at any step.
func newJournalSource(name string, open journalOpener) (*Source, error) {
	in, err := open()
	if err != nil {
		return nil, err
	}
	defer in.Close()

	// A journal can't be rerun if it lacks its beginning, or if kstate only observed the controller.
	// Its records can still be shown.
	mode := frame.ReplayMode
	if _, rerunErr := debugger.NewReplay(in); rerunErr != nil {
		mode = frame.TraceMode
	}

	play := func(p *Player) error { return playJournal(p, open) }
	return &Source{Name: name, Mode: mode, Play: play}, nil
}

// playJournal plays a journal from its start to its end, or to the first record that can't be read.
func playJournal(p *Player, open journalOpener) error {
	in, err := open()
	if err != nil {
		return err
	}
	defer in.Close()

	controller := newJournalController(p, in, open)
	defer controller.close()
	p.cluster = controller

	if hasBeginning := in.Complete(); !hasBeginning {
		warning := fmt.Sprintf("%s begins with record %d; what was before is not known", in.Paths()[0], in.Header.From)
		p.Warn(dataMissing, warning)
	}

	for p.err == nil {
		rec, err := in.Read()
		if err != nil {
			return handleJournalEnd(p, err)
		}
		controller.play(rec)
	}
	return nil
}

// handleJournalEnd handles the error that ended reading. Damage is only a warning, because the records
// before it are still useful. Exceeding a size limit is an error.
func handleJournalEnd(p *Player, readErr error) error {
	if readErr == io.EOF {
		return nil
	}
	if limit.Exceeded(readErr) {
		return readErr
	}

	kind := dataDamaged
	if errors.Is(readErr, io.ErrUnexpectedEOF) {
		kind = lastRecordTorn
	}
	p.Warn(kind, readErr.Error())
	return nil
}
