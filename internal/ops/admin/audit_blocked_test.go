package admin

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/spool"
	"kstate/model"
)

// hungAudit writes nothing until the function that it returns is called, which gives all that was written.
func hungAudit() (*Audit, func() string) {
	var text strings.Builder
	disk := make(chan struct{})
	write := func(lines []byte) error {
		<-disk
		text.Write(lines)
		return nil
	}
	return &Audit{spool: spool.New(spool.Options{Write: write, MaxBytes: auditSpoolBytes})}, func() string {
		close(disk)
		synctest.Wait()
		return text.String()
	}
}

func TestAHungAuditLogRefusesAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, unblock := hungAudit()
		err := log.Intent(&model.Plan{What: "delete topic t"}, 1)
		if text := unblock(); !errors.Is(err, spool.ErrTimeout) || !strings.Contains(text, `"outcome":"refused`) {
			t.Errorf("Intent: %v; the log has %s", err, text)
		}
	})
}

func TestAHungAuditLogDoesNotHoldTheController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, unblock := hungAudit()
		began := time.Now()
		failures := make(chan error)
		if err := log.InBackground(func(err error) { failures <- err }).End(&model.Plan{}, 1, "done"); err != nil || time.Since(began) > 0 {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
		if err := <-failures; !errors.Is(err, spool.ErrTimeout) || !strings.Contains(unblock(), `"outcome":"done"`) {
			t.Errorf("the failure is %v", err)
		}
	})
}
