package security

import "testing"

// The client side of the example in RFC 2831, section 4. At the end, the server must prove that it
// knows the password too.
func TestDigestMD5(t *testing.T) {
	const (
		challenge    = `realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8`
		wantResponse = "d388dad90d4bbd760a152321f2143af7"
	)
	tests := []struct {
		name, serverProof string
		wantSuccess       bool
	}{
		{"correct proof", "rspauth=ea40f60335c427b5527b84dbabcdfffd", true},
		{"server echoes the client's response", "rspauth=" + wantResponse, false},
		{"no proof", "", false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			exchange := &digestExchange{
				login:       digestLogin{user: "chris", password: "secret"},
				uri:         "imap/elwood.innosoft.com",
				clientNonce: "OA6MHXh6VqTrRk",
			}
			exchange.Next(nil) // the client speaks first, but has nothing to send yet

			message, _, err := exchange.Next([]byte(challenge))
			if err != nil {
				t.Fatal(err)
			}
			fields := digestFields(string(message))
			if fields["response"] != wantResponse || fields["username"] != "chris" {
				t.Fatalf("got %s, want response %s and username chris", message, wantResponse)
			}

			_, done, err := exchange.Next([]byte(tt.serverProof))
			if done != tt.wantSuccess || (err == nil) != tt.wantSuccess {
				t.Errorf("got done %v, error %v; want success: %v", done, err, tt.wantSuccess)
			}
		})
	}
}
