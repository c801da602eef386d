package model

import "testing"

// Text appends the flags that identify the cluster to kstate's own commands, but not to other tools'.
func TestRemedyTextAddsFlagsOnlyToKstateCommands(t *testing.T) {
	remedy := Remedy{
		If: "if so",
		Order: []Action{
			{Do: "a", Command: "kstate a --bootstrap-server b1:9092"},
			{Do: "b"},
			{Do: "c", Command: "c.sh --bootstrap-server b1:9092"},
		},
		Price:  "it costs",
		Caveat: "it assumes",
	}
	tests := []struct {
		name        string
		flags       string
		wantCommand string
	}{
		{
			name:        "flag is appended",
			flags:       " --zookeeper z",
			wantCommand: "kstate a --bootstrap-server b1:9092 --zookeeper z",
		},
		{
			name:        "given bootstrap server replaces the command's own",
			flags:       " --zookeeper z --bootstrap-server given:1",
			wantCommand: "kstate a --zookeeper z --bootstrap-server given:1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			want := "if so, a: " + tt.wantCommand + "; then b; then c: c.sh --bootstrap-server b1:9092; it costs; it assumes"
			if got := remedy.Text(tt.flags); got != want {
				t.Errorf("Text(%q):\n got %q\nwant %q", tt.flags, got, want)
			}
		})
	}
}
