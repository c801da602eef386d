package config

import "testing"

// A client without security settings borrows the broker's, but only if it has to use a listener that
// requires them. Here, IN is the inter-broker listener, and OPEN is plaintext.
func TestSecuredListener(t *testing.T) {
	tests := []struct {
		name      string
		listeners string
		requested string // the listener that the operator chose, if any
		want      string // the secured listener and its protocol; empty if there is none
	}{
		{name: "all are secured", listeners: "IN://:1,SSL://:2", want: "IN SASL_SSL"},
		{name: "another secured one is requested", listeners: "IN://:1,SSL://:2", requested: "ssl", want: "SSL SSL"},
		{name: "one is plaintext", listeners: "IN://:1, OPEN://:2"},
		{name: "secured one is requested", listeners: "IN://:1, OPEN://:2", requested: "in", want: "IN SASL_SSL"},
		{name: "plaintext one is requested", listeners: "IN://:1, OPEN://:2", requested: "OPEN"},
		{name: "no listeners"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			broker := OfFile("f", map[string]string{
				"listeners":                      tt.listeners,
				"listener.security.protocol.map": "IN:SASL_SSL,OPEN:PLAINTEXT",
				ListenerName:                     "in",
			})

			got := ""
			if name, protocol, ok := broker.SecuredListener(tt.requested); ok {
				got = name + " " + string(protocol)
			}
			checkEqual(t, "SecuredListener", got, tt.want)
		})
	}
}
