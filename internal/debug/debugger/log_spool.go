package debugger

import (
	"fmt"
	"io"
	"time"

	"kstate/internal/util/spool"
	"kstate/internal/util/text"
	"kstate/model"
)

// The controller writes the state-change log between its steps, so a slow or blocked file would stall it.
// This file buffers the log in memory and writes it in the background. If the buffer fills up, lines are
// left out, and the log says how many.

const (
	logSpoolBytes   = 64 << 20 // about as much as a failover of 100,000 partitions logs
	logFlushTimeout = 5 * time.Second
)

// A logSpool is an io.Writer that buffers the state-change log. Each Write must contain one line,
// and never blocks or fails.
type logSpool struct{ *spool.Spool }

// newLogSpool returns a logSpool that writes to w.
func newLogSpool(w io.Writer) *logSpool {
	write := func(lines []byte) error {
		_, err := w.Write(lines)
		return err
	}
	describeGap := func(lostLines int) []byte {
		return fmt.Appendf(nil, "[%s] WARN kstate could not write %s here (state.change.logger)\n",
			time.Now().Format(logTimeLayout), text.Plural(lostLines, "line"))
	}
	return &logSpool{spool.New(spool.Options{Write: write, MaxBytes: logSpoolBytes, Gap: describeGap})}
}

// Write implements io.Writer.
func (l *logSpool) Write(line []byte) (int, error) {
	_, _ = l.Add(line) // a line that doesn't fit is counted, and reportLostLines reports it
	return len(line), nil
}

// reportLostLines notifies the operator the first time that the state-change log drops a line.
func (s *Session) reportLostLines() {
	if s.logSpool == nil || s.reported.lostLines {
		return
	}

	if lost, cause := s.logSpool.Lost(); lost > 0 {
		s.reported.lostLines = true
		s.notify(model.Error, fmt.Sprintf(
			"the state-change log leaves out lines: %v. The controller continues, and the log will say how many", cause))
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
