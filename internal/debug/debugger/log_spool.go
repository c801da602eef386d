package debugger

import (
	"fmt"
	"io"
	"time"

	"kstate/internal/util/spool"
	"kstate/model"
)

// This file keeps the state-change log from holding the controller, which writes it between two steps.

const (
	logSpoolBytes   = 64 << 20 // a failover at 100,000 partitions has about as much
	logFlushTimeout = 5 * time.Second
)

// A logSpool is an io.Writer that buffers the state-change log. Each Write must contain one line,
// and never blocks or fails.
type logSpool struct{ *spool.Spool }

func newLogSpool(to io.Writer) *logSpool {
	write := func(lines []byte) error {
		_, err := to.Write(lines)
		return err
	}
	gap := func(lines int) []byte {
		return fmt.Appendf(nil, "[%s] WARN kstate could not write %s here (state.change.logger)\n",
			time.Now().Format(logTimeLayout), model.Plural(lines, "line"))
	}
	return &logSpool{spool.New(spool.Options{Write: write, MaxBytes: logSpoolBytes, Gap: gap})}
}

func (l *logSpool) Write(line []byte) (int, error) {
	_, _ = l.Add(line) // the spool counts a line that does not fit
	return len(line), nil
}

// reportLostLines notifies the operator the first time that the state-change log drops a line.
func (s *Session) reportLostLines() {
	if s.logSpool == nil || s.reported.lostLines {
		return
	}
	if lost, why := s.logSpool.Lost(); lost > 0 {
		s.reported.lostLines = true
		s.notify(model.Error, fmt.Sprintf("the state-change log leaves out lines: %v. The controller continues, and the log will say how many", why))
	}
}

// FlushLog writes the buffered lines of the state-change log, giving up after a timeout if the writer is
// blocked. The error says how many lines are missing. Call FlushLog after Run has returned.
func (s *Session) FlushLog() error {
	if s.logSpool == nil {
		return nil
	}
	if err := s.logSpool.Flush(logFlushTimeout); err != nil {
		return fmt.Errorf("the state-change log is not complete: %w", err)
	}
	return nil
}
