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

// newJournalSource returns the source for a kstate journal. Playback shows every record in the journal
// and also reruns the recording on this release's controller engine. While the engine's steps match
// the recorded ones, playback can add details that weren't recorded. The controller can also be forked
// at any of those steps.
func newJournalSource(name string, open journalOpener) (*Source, error) {
	in, err := open()
	if err != nil {
		return nil, err
	}
	defer in.Close()

	// A journal that no engine can rerun can still be shown as a trace.
	mode := frame.ReplayMode
	if _, err := debugger.NewReplay(in); err != nil {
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

	c := newJournalController(p, in, open)
	defer c.close()
	p.cluster = c

	if !in.Complete() {
		p.Doubt("missing", fmt.Sprintf("%s begins with record %d; what was before is not known", in.Paths()[0], in.Header.From))
	}

	for p.err == nil {
		rec, err := in.Read()
		if err != nil {
			return endJournal(p, err)
		}
		c.play(rec)
	}
	return nil
}

// endJournal handles the error that ended reading. Damage is only a warning, because the records
// before it are still useful. Exceeding a size limit is an error.
func endJournal(p *Player, readErr error) error {
	switch {
	case limit.Exceeded(readErr):
		return readErr
	case errors.Is(readErr, io.ErrUnexpectedEOF):
		p.Doubt("torn", readErr.Error())
	case readErr != io.EOF:
		p.Doubt("damaged", readErr.Error())
	}
	return nil
}
