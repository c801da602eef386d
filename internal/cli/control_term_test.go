package cli

import (
	"strings"
	"testing"

	"kstate/internal/util/term"
)

func TestCommandInMessageIsNotWrapped(t *testing.T) {
	const command = "  kstate reassign --replace-broker 1000 --allow-fewer-replicas --zookeeper zk1:2181/kafka"
	var out strings.Builder
	printMessage(&term.Terminal{Writer: &out, Width: 40}, term.Faint, "to move them:\n"+command)
	if !strings.Contains(out.String(), command+"\n") {
		t.Error(out.String())
	}
}
