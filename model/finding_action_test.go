package model

import "testing"

// A command line can't both need the brokers and forbid querying them.
func TestCommandLineKeepsZooKeeperOnlyWhereItCan(t *testing.T) {
	const flags = " --zookeeper zk --zookeeper-only"
	tests := map[string]string{
		"kstate controller move":                  "kstate controller move --zookeeper zk --zookeeper-only",
		"kstate audit --ask-brokers":              "kstate audit --ask-brokers --zookeeper zk",
		"kstate elect run --bootstrap-server b:1": "kstate elect run --bootstrap-server b:1 --zookeeper zk",
	}
	for command, want := range tests {
		if got := (Action{Command: command}).CommandLine(flags); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// On a command line, a topic name that starts with a dash would be mistaken for a flag.
func TestWhyArgumentsProtectLeadingDash(t *testing.T) {
	tests := []struct {
		subject Subject
		want    string
	}{
		{PartitionAsSubject(TP("x", 0)), "partition x-0"},
		{PartitionAsSubject(TP("-x", 0)), "partition --topic=-x --partition 0"},
		{Subject{Kind: TopicSubject, Topic: "-x"}, "topic --topic=-x"},
	}
	for _, tt := range tests {
		if got := WhyArguments(tt.subject).String(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
