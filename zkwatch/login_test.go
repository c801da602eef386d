package zkwatch

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// These tests cover SASL logins. fakeSASL is the client's mechanism, and saslProxy adds the server's
// side to a testServer. Both are in helpers_sasl_test.go.

// A login belongs to a connection, so each reconnect needs another. It is enough that one of the
// servers accepts it.
func TestEveryConnectionLogsIn(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	srv.seed("/a=1")
	proxy := &saslProxy{backend: srv, requireLogin: true, rejectingAddress: "b:2181"}
	login := &fakeSASL{password: saslPassword}
	conn := srv.connect(Options{Servers: "a,b", Dialer: proxy.dialContext, SASL: login, SessionTimeout: waitLimit})

	for wantLogins := int32(1); wantLogins <= 3; wantLogins++ {
		wantCodes(t, conn.Do(newCall(getOp("/a"))), "OK")
		if got := proxy.logins.Load(); got != wantLogins {
			t.Fatalf("got %d logins, want %d", got, wantLogins)
		}
		if got := conn.Identity(); got != login.String() {
			t.Fatalf("got identity %q, want %q", got, login)
		}
		srv.Cut(conn.State().SessionID)
	}
}

// If the login fails, Dial either fails too or connects anonymously. In both cases the user must
// learn the reason, not merely that Dial gave up.
func TestFailedLoginIsExplained(t *testing.T) {
	const cannotAuthenticate = "cannot authenticate to ZooKeeper zk:2181 as ann (her file): the server "
	wrongPassword := &fakeSASL{}
	noTicket := &fakeSASL{}
	noTicket.noTicket.Store(true)

	tests := []struct {
		name          string
		proxy         *saslProxy // nil for a server without SASL
		login         SASL
		optional      bool
		wantAnonymous bool   // Dial succeeds
		wantReason    string // in Dial's error, or else in the one passed to OnAnonymous
	}{
		{
			name:  "server rejects the password",
			proxy: &saslProxy{}, login: wrongPassword,
			wantReason: cannotAuthenticate + "refuses it: the password is wrong",
		},
		{
			name:  "server closes the connection",
			proxy: &saslProxy{rejectByClosing: true}, login: wrongPassword,
			wantReason: cannotAuthenticate + "closed the connection: the password is wrong",
		},
		{
			name:  "client has no ticket",
			proxy: &saslProxy{}, login: noTicket,
			wantReason: "there is no ticket",
		},
		{
			name:  "optional login, server rejects the password",
			proxy: &saslProxy{}, login: wrongPassword, optional: true,
			wantAnonymous: true,
			wantReason:    cannotAuthenticate + "refuses it",
		},
		{
			name:  "optional login, server closes the connection",
			proxy: &saslProxy{rejectByClosing: true}, login: wrongPassword, optional: true,
			wantAnonymous: true,
			wantReason:    cannotAuthenticate + "closed the connection",
		},
		{
			name:  "optional login, client has no ticket",
			proxy: &saslProxy{}, login: noTicket, optional: true,
			wantAnonymous: true,
			wantReason:    "there is no ticket",
		},
		{
			name:  "optional login, but server requires one",
			proxy: &saslProxy{requireLogin: true}, login: wrongPassword, optional: true,
			wantReason: "the password is wrong. The server requires authentication",
		},
		{
			name:       "no login, but server requires one",
			proxy:      &saslProxy{requireLogin: true},
			wantReason: "requires SASL authentication",
		},
		{
			name:          "server has no SASL",
			login:         wrongPassword,
			wantAnonymous: true,
			wantReason:    "it has no SASL",
		},
	}
	for _, tt := range tests {
		runSimulated(t, tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			var warning error
			opt := Options{
				Servers:        "zk",
				Dialer:         srv.dialContext,
				SASL:           tt.login,
				SASLOptional:   tt.optional,
				SessionTimeout: waitLimit,
				OnAnonymous:    func(err error) { warning = err },
			}
			if tt.proxy != nil {
				tt.proxy.backend = srv
				opt.Dialer = tt.proxy.dialContext
			}

			conn, err := Dial(t.Context(), opt)

			reason := err
			if conn != nil {
				defer conn.Close()
				reason = warning
				if got := conn.Identity(); got != "" {
					t.Errorf("got identity %q, want none", got)
				}
			}
			if connected := conn != nil; connected != tt.wantAnonymous {
				t.Errorf("Dial: got error %v, want connected = %v", err, tt.wantAnonymous)
			}
			wantError(t, "reason", reason, tt.wantReason)
			if reason != nil && strings.Contains(reason.Error(), "gave up") {
				t.Errorf(`got reason %q, want one without "gave up"`, reason)
			}
		})
	}
}

func TestAnonymousConnectionLogsInOnceItCan(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	proxy := &saslProxy{backend: srv}
	login := &fakeSASL{password: saslPassword}
	login.noTicket.Store(true)
	conn := srv.connect(Options{
		Dialer:         proxy.dialContext,
		SASL:           login,
		SASLOptional:   true,
		SessionTimeout: waitLimit,
		maxRetryPause:  time.Millisecond,
	})

	login.noTicket.Store(false)

	waitForState(t, conn, "a login", func(state State) bool { return state.Anonymous == nil })
	if got := proxy.logins.Load(); got != 1 {
		t.Errorf("got %d logins, want 1", got)
	}
}

// Each attempt to reconnect keeps the session alive. A controller that can't log in any more must not
// hold on to /controller that way.
func TestSessionEndsIfLoginKeepsFailing(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	proxy := &saslProxy{backend: srv}
	conn := srv.connect(Options{
		Dialer:  proxy.dialContext,
		SASL:    &fakeSASL{password: saslPassword},
		OnInput: func(model.Input) {},
	})
	firstSession := conn.State().SessionID

	proxy.rejectAll.Store(true)
	srv.Cut(firstSession)
	waitForState(t, conn, "an expired session", func(state State) bool { return state.Phase == Expired })

	proxy.rejectAll.Store(false)
	conn.Proceed()
	waitForState(t, conn, "a new session", func(state State) bool {
		return state.Phase == Connected && state.SessionID != firstSession
	})
}

func waitForState(t *testing.T, conn *Conn, what string, matches func(State) bool) {
	t.Helper()
	if !wait.Within(waitLimit, func() bool { return matches(conn.State()) }) {
		t.Fatalf("got state %+v, want %s", conn.State(), what)
	}
}
