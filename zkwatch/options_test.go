package zkwatch

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/system"
)

func TestParseServers(t *testing.T) {
	tests := []struct{ in, want string }{
		{"zk1:2181", "zk1:2181"},
		{"zk1", "zk1:2181"},
		{"zk1:2181,zk2:2182/kafka", "zk1:2181,zk2:2182/kafka"},
		{" zk1:2181, zk2 /a/b/", "zk1:2181,zk2:2181/a/b"},
		{"zk1:2181/", "zk1:2181"},
		{"[::1]:2181/k", "[::1]:2181/k"},
		{"[::1]", "[::1]:2181"},
	}
	for _, tt := range tests {
		got, err := ParseServers(tt.in)
		if err != nil || got.String() != tt.want {
			t.Errorf("ParseServers(%q) = %q, %v; want %q", tt.in, got, err, tt.want)
		}
	}
}

// Each error names the mistake and shows the expected form.
func TestParseServersExplainsMistakes(t *testing.T) {
	tests := []struct{ in, wantErr string }{
		// The list of servers.
		{"", "the server is missing"},
		{"/kafka", "the server is missing"},
		{"a,,b", "a comma without a server"},
		{"zk://a:2181", "leave out zk://"},

		// A host.
		{":2181", "has no host"},
		{"user@host:1", "not a host name"},
		{"::1:2181", "brackets"},
		{"a:1:2", "brackets"},
		{"[::1", `server "[::1"`},

		// A port.
		{"a:", `port "" is not a number`},
		{"a:0", `port "0"`},
		{"a:65536", `port "65536"`},
		{"a:x", `port "x"`},

		// The chroot.
		{"a:1/k,b:2/k", "after the last server"},
		{"a:1/k,b:2", "after the last server"},
		{"a/..", `the name ".."`},
		{"a//b", "empty name"},
		{"a:1/k\x01", "U+0001"},
	}
	for _, tt := range tests {
		_, err := ParseServers(tt.in)
		wantError(t, fmt.Sprintf("ParseServers(%q)", tt.in), err, tt.wantErr, "HOST:PORT")
	}
}

// A user may paste a whole line from server.properties or from a container's environment.
func TestParseServersRejectsSettingName(t *testing.T) {
	tests := []struct{ in, wantErr string }{
		{"zookeeper.connect=zk1:2181", `leave out "zookeeper.connect="`},
		{"zookeeper.connect=zk1,zk2:2181/kafka", `leave out "zookeeper.connect="`},
		{"zookeeper.connect = zk1:2181", `leave out "zookeeper.connect ="`},
		{"KAFKA_ZOOKEEPER_CONNECT=zk1:2181", `leave out "KAFKA_ZOOKEEPER_CONNECT="`},
		{"servers=zk1:2181", `"servers=..." is not valid`},
	}
	for _, tt := range tests {
		_, err := ParseServers(tt.in)
		wantError(t, fmt.Sprintf("ParseServers(%q)", tt.in), err, tt.wantErr)
	}
}

// A password that was put into the address must not end up in logs, not even in part.
func TestParseServersErrorHidesPassword(t *testing.T) {
	inputs := []string{
		"ann:hunter2@zk1:2181",
		"zk://ann:hunter2@zk1",
		"ann:hun,hunter2@zk1:2181/kafka",
		"ann:hun/hunter2@zk1",
		"zk0:2181,ann:hunter2@zk1:2181",
	}
	for _, in := range inputs {
		_, err := ParseServers(in)

		wantError(t, fmt.Sprintf("ParseServers(%q)", in), err, "@zk1")
		if err != nil && strings.Contains(err.Error(), "hun") {
			t.Errorf("ParseServers(%q): got error %q, want no part of the password", in, err)
		}
	}
}

func TestParseServersErrorHidesFollowingSetting(t *testing.T) {
	_, err := ParseServers("zk:2181 ssl.key.password=hunter2")

	if err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got error %v, want one without the password", err)
	}
}

func TestDialRejectsInvalidOptions(t *testing.T) {
	tests := []struct {
		name    string
		opt     Options
		wantErr string
	}{
		{"no server", Options{}, "server is missing"},
		{"digest without a password", Options{Servers: "a:1", Digest: "nobody"}, "USER:PASSWORD"},
		{"tiny session timeout", Options{Servers: "a:1", SessionTimeout: time.Millisecond}, "session timeout"},
		{"negative read rate", Options{Servers: "a:1", ReadRate: -1}, "read rate"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := Dial(t.Context(), tt.opt)
			wantError(t, "Dial", err, tt.wantErr)
		})
	}
}

func TestDialErrorNamesAddressAndCause(t *testing.T) {
	address := system.ClosedAddress(t)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()

	_, err := Dial(ctx, Options{Servers: address})

	wantError(t, "Dial", err, address, "refused")
}
