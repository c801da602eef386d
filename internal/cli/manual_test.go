package cli

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestHelpAndReadmeShareIntroduction(t *testing.T) {
	readme, help := string(clitest.Contents(t, clitest.ProjectRoot+"README.md")), clitest.Kstate(t, "--help").Out
	sentence, _, _ := strings.Cut(help, "\n")
	if !strings.HasPrefix(readme, "# kstate\n\n"+sentence+"\n") {
		t.Errorf("README.md does not begin with %q", sentence)
	}
	if example := "kstate replay server.log"; !strings.Contains(readme, example) || !strings.Contains(help, example) {
		t.Errorf("README.md and --help must both show %s", example)
	}
}
