package finding

import (
	"strings"
	"testing"

	"kstate/internal/util/shell"
	"kstate/model"
)

func TestCommandLineCombinesCommandAndFlags(t *testing.T) {
	tests := []struct{ name, command, flags, want string }{
		{
			name:    "--zookeeper-only stays where it can",
			command: "kstate controller move",
			flags:   "--zookeeper zk --zookeeper-only",
			want:    "kstate controller move --zookeeper zk --zookeeper-only",
		},
		{
			name:    "--zookeeper-only gives way to --ask-brokers",
			command: "kstate audit --ask-brokers",
			flags:   "--zookeeper zk --zookeeper-only",
			want:    "kstate audit --ask-brokers --zookeeper zk",
		},
		{
			name:    "--zookeeper-only gives way to --bootstrap-server",
			command: "kstate elect run --bootstrap-server b:1",
			flags:   "--zookeeper zk --zookeeper-only",
			want:    "kstate elect run --bootstrap-server b:1 --zookeeper zk",
		},
		{
			name:    "--ask-brokers is not repeated",
			command: "kstate audit --ask-brokers",
			flags:   "--zookeeper zk --ask-brokers",
			want:    "kstate audit --zookeeper zk --ask-brokers",
		},
		{
			name:    "topic named like a flag is kept",
			command: "kstate topics delete --topic --ask-brokers",
			flags:   "--zookeeper zk --ask-brokers",
			want:    "kstate topics delete --topic --ask-brokers --zookeeper zk --ask-brokers",
		},
		{
			name:    "topic named like a flag doesn't allow queries",
			command: "kstate topics delete --topic --ask-brokers",
			flags:   "--zookeeper zk --zookeeper-only",
			want:    "kstate topics delete --topic --ask-brokers --zookeeper zk --zookeeper-only",
		},
		{
			name:    "replay needs no cluster",
			command: "kstate replay server.log",
			flags:   "--zookeeper zk",
			want:    "kstate replay server.log",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			action := Action{Command: shell.Literals(strings.Fields(tt.command)...)}
			flags := shell.Literals(strings.Fields(tt.flags)...)

			if got := action.CommandLine(flags).String(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// On a command line, a topic name that starts with a dash would be mistaken for a flag.
func TestWhyArgumentsProtectLeadingDash(t *testing.T) {
	tests := []struct {
		subject model.Subject
		want    string
	}{
		{model.PartitionAsSubject(model.TP("x", 0)), "partition x-0"},
		{model.PartitionAsSubject(model.TP("-x", 0)), "partition --topic=-x --partition 0"},
		{model.Subject{Kind: model.TopicSubject, Topic: "-x"}, "topic --topic=-x"},
	}
	for _, tt := range tests {
		if got := WhyArguments(tt.subject).String(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
