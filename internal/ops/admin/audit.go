package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"time"

	"kstate/internal/config"
	"kstate/internal/util/spool"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
	"kstate/model/command"
)

// An Audit is a log file of writes to clusters, with one JSON object per line. A change is recorded
// in up to three stages:
//
//   - "intent": what is about to be sent. This record is synced to disk before the write goes out.
//   - "outcome": whether the write succeeded.
//   - "end": how the change turned out, once kstate has stopped following it.
type Audit struct {
	file   *userfile.Log
	spool  *spool.Spool // queues the lines, so that a blocked file can't block a caller for ever
	author string       // user@host

	// onAsyncError is set only by InBackground. It receives the errors that the methods don't wait for.
	onAsyncError func(error)
}

const (
	auditTimeout    = 10 * time.Second // a write that takes longer counts as failed
	auditSpoolBytes = 16 << 20         // the capacity of the queue
)

// OpenAudit opens the audit log at path, creating the file and its directory if needed. An empty
// path selects audit.log in config.StateDir.
func OpenAudit(path string) (*Audit, error) {
	advice := "choose another file with --audit-log"
	if path == "" {
		advice = config.StateDirHint + ", or pass --audit-log FILE"
		dir, err := config.StateDir()
		if err != nil {
			return nil, fmt.Errorf("there is no home directory for the audit log: %w; %s", err, advice)
		}
		path = filepath.Join(dir, "audit.log")
	}

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("audit log %s: %w; %s", path, err, advice)
	}
	f, err := userfile.OpenLog(path)
	if err != nil {
		return nil, fmt.Errorf("audit log %s: %w; %s", path, err, advice)
	}

	writeAndSync := func(lines []byte) error {
		if _, err := f.Write(lines); err != nil {
			return err
		}
		return f.Sync()
	}
	queue := spool.New(spool.Options{Write: writeAndSync, MaxBytes: auditSpoolBytes})
	return &Audit{file: f, spool: queue, author: userAtHost()}, nil
}

// userAtHost returns the current user and host as user@host.
func userAtHost() string {
	name := "unknown"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	host := "unknown"
	if h, err := os.Hostname(); err == nil {
		host = h
	}
	return name + "@" + host
}

// CheckAudit returns an error if OpenAudit would fail for path, as far as that can be determined
// without creating anything.
func CheckAudit(path string) error {
	// Opening and closing a pipe would make its reader stop.
	if userfile.IsSpecial(path) {
		return nil
	}

	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	switch {
	case err == nil:
		err = f.Close()
	case errors.Is(err, os.ErrNotExist):
		err = userfile.CheckCreatable(path)
	}

	// A missing directory is no problem, because OpenAudit creates it.
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("audit log %s: %w", path, err)
	}
	return nil
}

// InBackground returns a non-blocking view of the same log for callers that must not wait, such as
// the controller. Its methods queue their record and return nil. If a record can't be written,
// onError is called on another goroutine.
func (a *Audit) InBackground(onError func(error)) *Audit {
	background := *a
	background.onAsyncError = onError
	return &background
}

// Close flushes any queued records and closes the file. It gives up on the flush if the file stays blocked.
func (a *Audit) Close() error { return errors.Join(a.spool.Flush(auditTimeout), a.file.Close()) }

// RecordIntent records the writes or request that p is about to send in the given ZooKeeper session.
func (a *Audit) RecordIntent(p *command.Plan, session int64) error {
	r := a.newRecord(p, "intent", session)
	r.Writes = auditedWrites(p)
	r.Request = p.Request
	r.Expect = p.ExpectedLines()

	err := a.write(r)
	if errors.Is(err, spool.ErrTimeout) {
		// The intent may still reach the file, where it must not appear without an outcome.
		ignoreError := func(error) {}
		_ = a.InBackground(ignoreError).RecordOutcome(p, session, "refused, because the audit log did not answer")
	}
	return err
}

// RecordOutcome records whether p was written successfully.
func (a *Audit) RecordOutcome(p *command.Plan, session int64, message string) error {
	r := a.newRecord(p, "outcome", session)
	r.Outcome = message
	return a.write(r)
}

// RecordEnd records the final result of the change that p made.
func (a *Audit) RecordEnd(p *command.Plan, session int64, message string) error {
	r := a.newRecord(p, "end", session)
	r.Outcome = message
	return a.write(r)
}

// newRecord returns a record with the fields that all stages share. A session of 0 is left out.
func (a *Audit) newRecord(p *command.Plan, stage string, session int64) *auditRecord {
	r := &auditRecord{
		At:        time.Now().UTC().Format("2006-01-02T15:04:05.000Z"),
		Stage:     stage,
		By:        a.author,
		Process:   os.Getpid(),
		Plan:      p.Number,
		What:      p.What,
		Source:    p.Source,
		ClusterID: p.ClusterID,
	}
	if session != 0 {
		r.Session = fmt.Sprintf("0x%x", uint64(session))
	}
	return r
}

// write queues a record and waits until it is on disk. For a log from InBackground, the wait happens
// on another goroutine, but the record is still queued at once, which keeps records in order.
func (a *Audit) write(r *auditRecord) error {
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("audit log: %w", err)
	}

	pending, queueErr := a.spool.Add(append(text.PrintableJSON(line), '\n'))
	awaitSync := func() error {
		if queueErr != nil {
			return fmt.Errorf("audit log: %w", queueErr)
		}
		if err := pending.Wait(auditTimeout); err != nil {
			return fmt.Errorf("audit log: %w", err)
		}
		return nil
	}

	if inBackground := a.onAsyncError != nil; !inBackground {
		return awaitSync()
	}
	go func() {
		if err := awaitSync(); err != nil {
			a.onAsyncError(err)
		}
	}()
	return nil
}
