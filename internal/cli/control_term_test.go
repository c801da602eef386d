package cli

import (
	"strings"
	"testing"

	"kstate/internal/util/term"
)

// A suggested command stays on one line even on a narrow terminal, so that it can be copied.
func TestCommandInMessageIsNotWrapped(t *testing.T) {
	const command = "  kstate reassign --replace-broker 1000 --allow-fewer-replicas --zookeeper zk1:2181/kafka"
	var out strings.Builder
	narrow := &term.Terminal{Writer: &out, Width: 40}

	printMessage(narrow, term.Faint, "to move them:\n"+command)

	checkContains(t, "the message", out.String(), command+"\n")
}
