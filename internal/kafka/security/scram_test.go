package security

import (
	"context"
	"encoding/base64"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// These tests cover the server side of SASL. SCRAM messages follow RFC 5802: n= is the user, r= the
// nonce, s= the salt, i= the iteration count, c= the channel binding, and p= and v= are the proofs
// of the client and the server.

const scramIterations = 4096

func TestScramMatchesRFC7677Example(t *testing.T) {
	const (
		clientNonce = "rOprNGfwEbeRWgbNEkqO"
		serverNonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
		encodedSalt = "W22ZaJ0SNY7soEsUEjb6gQ=="

		clientFirst = "n,,n=user,r=" + clientNonce
		serverFirst = "r=" + clientNonce + serverNonce + ",s=" + encodedSalt + ",i=4096"
		clientFinal = "c=biws,r=" + clientNonce + serverNonce + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="
		serverFinal = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="
	)
	salt, err := base64.StdEncoding.DecodeString(encodedSalt)
	if err != nil {
		t.Fatal(err)
	}
	credential, err := DeriveScram(ScramSHA256, "pencil", salt, scramIterations)
	if err != nil {
		t.Fatal(err)
	}
	server := newScram(ScramSHA256, func(user string) (ScramCredential, bool, error) {
		return credential, user == "user", nil
	})
	server.serverNonce = func() string { return serverNonce }

	got, done, err := server.Next([]byte(clientFirst))
	if string(got) != serverFirst || done || err != nil {
		t.Fatalf("Next(clientFirst) = %q, %v, %v; want %q, false, nil", got, done, err, serverFirst)
	}
	got, done, err = server.Next([]byte(clientFinal))
	if string(got) != serverFinal || !done || err != nil {
		t.Fatalf("Next(clientFinal) = %q, %v, %v; want %q, true, nil", got, done, err, serverFinal)
	}
	if got := server.User(); got != "user" {
		t.Errorf(`User() = %q, want "user"`, got)
	}
}

// runSASLExchange passes messages between client and server until one of them is done. It returns
// the error of the side that fails first.
func runSASLExchange(client sasl.Mechanism, server Exchange) error {
	session, request, err := client.Authenticate(context.Background(), "localhost:1")
	if err != nil {
		return err
	}
	for {
		response, serverDone, err := server.Next(request)
		if err != nil {
			return err
		}
		clientDone, nextRequest, err := session.Challenge(response)
		if err != nil || clientDone || serverDone {
			return err
		}
		request = nextRequest
	}
}

func TestListenerAuthenticatesFranzGoClient(t *testing.T) {
	const knownUser = "a,n=n" // SCRAM has to escape the comma and the equals sign
	listener := &Listener{
		Mechanisms:     []Mechanism{Plain, ScramSHA256, ScramSHA512},
		plainPasswords: map[string]string{knownUser: "secret"},
		lookUpScram: func(user string, mechanism Mechanism) (ScramCredential, bool, error) {
			credential, err := DeriveScram(mechanism, "secret", []byte("salt"), scramIterations)
			if err == nil {
				credential, err = DecodeScramCredential(credential.Encode()) // as if read from ZooKeeper
			}
			return credential, user == knownUser, err
		},
	}

	tests := []struct {
		name, user, password string
		wantSuccess          bool
	}{
		{"correct password", knownUser, "secret", true},
		{"wrong password", knownUser, "wrong", false},
		{"unknown user", "bob", "secret", false},
	}
	for _, tt := range tests {
		clients := []sasl.Mechanism{
			plain.Auth{User: tt.user, Pass: tt.password}.AsMechanism(),
			scram.Auth{User: tt.user, Pass: tt.password}.AsSha256Mechanism(),
			scram.Auth{User: tt.user, Pass: tt.password}.AsSha512Mechanism(),
		}
		for _, client := range clients {
			t.Run(tt.name+"/"+client.Name(), func(t *testing.T) {
				server, ok := listener.Begin(client.Name())
				if !ok {
					t.Fatal("the listener doesn't offer the mechanism")
				}

				err := runSASLExchange(client, server)

				if tt.wantSuccess {
					if err != nil {
						t.Errorf("got error %v, want none", err)
					}
					if server.User() != tt.user {
						t.Errorf("User() = %q, want %q", server.User(), tt.user)
					}
					return
				}
				if _, ok := errors.AsType[*Refusal](err); !ok {
					t.Errorf("got error %v, want a Refusal", err)
				}
				// SCRAM records the claimed user before it checks the password. PLAIN must not.
				if client.Name() == "PLAIN" && server.User() == tt.user {
					t.Errorf("User() = %q after a failed login", server.User())
				}
			})
		}
	}

	if _, ok := listener.Begin("GSSAPI"); ok {
		t.Error("Begin(GSSAPI) succeeded, although the mechanism is not enabled")
	}
}

func TestScramRejectsInvalidMessages(t *testing.T) {
	credential, err := DeriveScram(ScramSHA256, "secret", []byte("salt"), scramIterations)
	if err != nil {
		t.Fatal(err)
	}
	newServer := func() *scramExchange {
		server := newScram(ScramSHA256, func(string) (ScramCredential, bool, error) { return credential, true, nil })
		server.serverNonce = func() string { return "S" }
		return server
	}
	const validFirstMessage = "n,,n=a,r=b" // the combined nonce is then "bS"

	firstMessages := map[string]string{
		"empty":                    "",
		"truncated header":         "n",
		"header only":              "n,,",
		"no nonce":                 "n,,n=a",
		"empty nonce":              "n,,n=a,r=",
		"channel binding":          "p=x,,n=a,r=b",
		"bad authorization ID":     "n,b,n=a,r=b",
		"mandatory extension":      "n,,m=x,n=a,r=b",
		"bad escape in user":       "n,,n=a=,r=b",
		"delegation token":         "n,,n=a,r=b,tokenauth=true",
		"foreign authorization ID": "n,a=bob,n=a,r=b",
		"binary":                   "\x00\xff",
	}
	for name, message := range firstMessages {
		t.Run("first message/"+name, func(t *testing.T) {
			if _, _, err := newServer().Next([]byte(message)); err == nil {
				t.Errorf("Next(%q) succeeded, want an error", message)
			}
		})
	}

	finalMessages := map[string]string{
		"empty":               "",
		"no proof":            "c=biws,r=bS",
		"empty proof":         "c=biws,r=bS,p=",
		"wrong proof":         "c=biws,r=bS,p=AAAA",
		"wrong nonce":         "c=biws,r=b,p=AAAA",
		"no channel binding":  "c=,r=bS,p=AAAA",
		"only an empty proof": ",p=",
		"proof is not Base64": "c=biws,r=bS,p=!",
	}
	for name, message := range finalMessages {
		t.Run("final message/"+name, func(t *testing.T) {
			server := newServer()
			if _, _, err := server.Next([]byte(validFirstMessage)); err != nil {
				t.Fatal(err)
			}

			if _, done, err := server.Next([]byte(message)); err == nil || done {
				t.Errorf("Next(%q): got done %v, error %v; want an error", message, done, err)
			}
			if _, done, err := server.Next([]byte("c=biws,r=bS,p=AAAA")); err == nil || done {
				t.Errorf("second attempt: got done %v, error %v; want an error", done, err)
			}
		})
	}
}

func TestDecodeScramCredentialRejectsMalformedText(t *testing.T) {
	texts := []string{
		"",
		"salt=,stored_key=,server_key=,iterations=",
		"salt=YQ==,stored_key=YQ==,server_key=YQ==,iterations=0",
		"salt=YQ==,stored_key=YQ==,server_key=YQ==",
		"x",
	}
	for _, text := range texts {
		if _, err := DecodeScramCredential(text); err == nil {
			t.Errorf("DecodeScramCredential(%q) succeeded, want an error", text)
		}
	}
}
