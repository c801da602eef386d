package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

func TestAnUnknownOutcomeNamesTheCommandThatTells(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	d.Pause()
	c := clitest.NewChanger(t, d.Cluster().Addr())
	o := c.With("", "topics delete orders --yes --timeout 50ms")
	want := "\n  kstate why topic orders --zookeeper " + c.Addr + "\n"
	if o.Code != clitest.ExitUnknown || !strings.HasSuffix(o.Err, want) {
		t.Errorf("exit code %d\n%s", o.Code, o.Err)
	}
}
