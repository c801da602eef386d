package zkwatch

import (
	"slices"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A caller has to infer kstate's identity if WhoAmI returns none, so a failure must not look like that.
func TestWhoAmIIsEmptyOnlyIfServerLacksIt(t *testing.T) {
	tests := []struct {
		name     string
		verdict  server.Verdict
		times    int // how often the server responds with the verdict
		wantUser bool
		wantErr  string
	}{
		{name: "response is lost once", verdict: server.Verdict{Cut: server.CutAfter}, times: 1, wantUser: true},
		{name: "request is throttled once", verdict: server.Verdict{Code: model.CodeThrottledOp}, times: 1, wantUser: true},
		{name: "server is ZooKeeper 3.6", verdict: server.Verdict{Code: server.Unimplemented}, times: 1},
		{name: "every response is lost", verdict: server.Verdict{Cut: server.CutAfter}, times: maxReadTries, wantErr: "ZooKeeper"},
		{
			name: "every request is throttled", verdict: server.Verdict{Code: model.CodeThrottledOp}, times: maxReadTries,
			wantErr: "ZooKeeper whoAmI: THROTTLEDOP",
		},
	}
	for _, tt := range tests {
		runSimulated(t, tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			conn := srv.connect(Options{Digest: "ann:secret"})
			remaining := tt.times
			srv.onRequest(func(req server.Request) server.Verdict {
				if req.Op != server.OpWhoAmI || remaining == 0 {
					return server.Verdict{}
				}
				remaining--
				return tt.verdict
			})

			got, err := conn.WhoAmI(t.Context())

			if tt.wantErr != "" {
				wantError(t, "WhoAmI", err, tt.wantErr)
				return
			}
			must(t, err)
			if slices.Contains(got, "digest:ann") != tt.wantUser {
				t.Errorf("got identities %q; want digest:ann among them: %v", got, tt.wantUser)
			}
		})
	}
}

// ZooKeeper 3.6 closes the connection after whoAmI, which can take the next request with it.
func TestACLIsReadAgainIfConnectionBreaks(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/brokers/topics")
	conn := srv.connect(Options{SessionTimeout: waitLimit})
	srv.cutOnce(server.OpGetACL, server.CutAfter)

	must(t, readGrantsOfTopics(conn))
}
