package config

import "testing"

func TestWhenAClientMustLogInAsTheBroker(t *testing.T) {
	for _, x := range []struct{ listeners, wanted, want string }{
		{"IN://:1,SSL://:2", "", "IN SASL_SSL"},
		{"IN://:1,SSL://:2", "ssl", "SSL SSL"},
		{"IN://:1, OPEN://:2", "", ""},
		{"IN://:1, OPEN://:2", "in", "IN SASL_SSL"},
		{"IN://:1, OPEN://:2", "OPEN", ""},
		{"", "", ""},
	} {
		b := OfFile("f", map[string]string{"listeners": x.listeners, "listener.security.protocol.map": "IN:SASL_SSL,OPEN:PLAINTEXT", ListenerName: "in"})
		if name, p, ok := b.SecuredListener(x.wanted); ok != (x.want != "") || ok && name+" "+string(p) != x.want {
			t.Errorf("%+v: %s %s %v", x, name, p, ok)
		}
	}
}
