package probe

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
)

// A broker logs each Kerberos login, so the next round gets the connection if it has worked. These brokers
// never connect, because no request is sent.
func TestOnlyWorkingKerberosConnectionsAreKept(t *testing.T) {
	const address, epoch = "127.0.0.1:0", 7
	tests := []struct {
		name       string
		mechanism  security.Mechanism
		contact    state.Contact
		nextEpoch  int64
		wantReused bool
	}{
		{name: "Kerberos", mechanism: security.GSSAPI, contact: state.Answered, nextEpoch: epoch, wantReused: true},
		{name: "password", mechanism: "PLAIN", contact: state.Answered, nextEpoch: epoch},
		{name: "silent broker", mechanism: security.GSSAPI, contact: state.Silent, nextEpoch: epoch},
		{name: "restarted broker", mechanism: security.GSSAPI, contact: state.Answered, nextEpoch: epoch + 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := &Prober{Memory: &Memory{}, Channel: security.Channel{
				Protocol:   security.SASLPlaintext,
				Credential: &security.Credential{Mechanism: tt.mechanism},
			}}
			defer p.Forget()
			first := p.newBrokerAt(1, epoch, address)
			first.Contact = tt.contact
			first.close()

			second := p.newBrokerAt(1, tt.nextEpoch, address)
			defer second.close()

			checkEqual(t, "reuses the connection", second.node == first.node, tt.wantReused)
		})
	}
}
