package admin

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/spool"
	"kstate/model/command"
)

// newBlockedAudit returns an audit log whose disk hangs. unblock lets the pending writes finish, and
// returns the log's text. It must be used inside synctest.Test.
func newBlockedAudit() (audit *Audit, unblock func() string) {
	var text strings.Builder
	diskReady := make(chan struct{})
	write := func(lines []byte) error {
		<-diskReady
		text.Write(lines)
		return nil
	}

	audit = &Audit{spool: spool.New(spool.Options{Write: write, MaxBytes: auditSpoolBytes})}
	unblock = func() string {
		close(diskReady)
		synctest.Wait()
		return text.String()
	}
	return audit, unblock
}

const anySessionID = 1

func TestBlockedAuditLogRefusesChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		audit, unblock := newBlockedAudit()

		err := audit.RecordIntent(&command.Plan{What: "delete topic t"}, anySessionID)

		if !errors.Is(err, spool.ErrTimeout) {
			t.Errorf("RecordIntent: got error %v, want %v", err, spool.ErrTimeout)
		}
		// If the intent reaches the disk after all, the log must also say that nothing came of it.
		checkContains(t, "audit log", unblock(), `"outcome":"refused`)
	})
}

// The controller can't wait for a disk, so it records in the background and learns of failures later.
func TestBlockedAuditLogDoesNotDelayController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		audit, unblock := newBlockedAudit()
		failures := make(chan error)
		background := audit.InBackground(func(err error) { failures <- err })
		start := time.Now()

		if err := background.RecordEnd(&command.Plan{}, anySessionID, "done"); err != nil {
			t.Errorf("RecordEnd: %v", err)
		}

		if elapsed := time.Since(start); elapsed > 0 {
			t.Errorf("RecordEnd took %v, want it to return at once", elapsed)
		}
		if err := <-failures; !errors.Is(err, spool.ErrTimeout) {
			t.Errorf("got the failure %v, want %v", err, spool.ErrTimeout)
		}
		checkContains(t, "audit log", unblock(), `"outcome":"done"`)
	})
}
