package words

import (
	"testing"

	"kstate/internal/util/shell"
	"kstate/model/frame"
)

// A command that is suggested for a simulated copy or a replay must not connect to the live cluster.
func TestClusterFlagsMatchDisplayedCluster(t *testing.T) {
	liveFlags := ClusterFlags(shell.Literals("--zookeeper", "zk:2281", "--properties", "server.properties"))
	tests := []struct {
		name  string
		flags ClusterFlags
		frame *frame.Frame
		want  string
	}{
		{
			name:  "live cluster",
			flags: liveFlags,
			frame: &frame.Frame{Mode: frame.AdminMode},
			want:  "--zookeeper zk:2281 --properties server.properties",
		},
		{
			name:  "simulated copy",
			flags: liveFlags,
			frame: &frame.Frame{Mode: frame.LabMode, Source: "copy", Address: "127.0.0.1:4281"},
			want:  "--zookeeper 127.0.0.1:4281",
		},
		{
			name:  "replay",
			flags: liveFlags,
			frame: &frame.Frame{Mode: frame.ReplayMode},
			want:  "--zookeeper ...",
		},
		{
			name:  "live cluster without flags",
			frame: &frame.Frame{Mode: frame.ObserveMode, Source: "zk:2181"},
			want:  "--zookeeper zk:2181",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.flags.Of(tt.frame).String(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
