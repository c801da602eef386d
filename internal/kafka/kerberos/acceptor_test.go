package kerberos

import (
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// A GSSAPI handshake has three messages. The client (an Initiator) sends its ticket in First. The
// server (an Acceptor) responds with an offer of security layers, and the client picks one in
// Second. In these tests, ann@B.TEST connects to kafka/h@A.TEST.

var ann = Principal{Name: "ann", Realm: "B.TEST"}

func TestAcceptor(t *testing.T) {
	serviceKeys := newKeytab("kafka/h", "one")
	service := newKeytabLogin(t, newConfigWithoutKDC(t), "kafka/h", serviceKeys)
	now := time.Now().UTC()

	// The ticket names another key version than the keytab. That must not matter if the key fits.
	validTicket := issueTicket(serviceKeys, now, now.Add(time.Hour))
	validTicket.EncPart.KVNO = 3

	t.Run("accepts valid ticket", func(t *testing.T) {
		client := must(newInitiator(validTicket))
		server := service.Accept()
		offer, done, err := server.Next(client.First)
		if err != nil || done {
			t.Fatalf("first message: got done %v, error %v; want an offer", done, err)
		}

		otherClient := must(newInitiator(issueTicket(serviceKeys, now, now)))
		if _, err := otherClient.Second(offer); err == nil {
			t.Error("a client with another session key accepted the offer, want an error")
		}

		finishHandshake(t, client, server, offer)
	})

	t.Run("rejects invalid tickets", func(t *testing.T) {
		client := must(newInitiator(validTicket))
		if _, _, err := service.Accept().Next(client.First); err != nil {
			t.Fatalf("first use of the message to be replayed: %v", err)
		}

		wrongKeyTicket := issueTicket(newKeytab("kafka/h", "two"), now, now.Add(time.Hour))
		expiredTicket := issueTicket(serviceKeys, now, now.Add(-time.Hour))
		firstMessages := map[string][]byte{
			"replayed":  client.First,
			"wrong key": must(newInitiator(wrongKeyTicket)).First,
			"expired":   must(newInitiator(expiredTicket)).First,
			"truncated": client.First[:100],
			"empty":     nil,
		}
		for name, message := range firstMessages {
			if _, done, err := service.Accept().Next(message); done || err == nil {
				t.Errorf("%s: got done %v, error %v; want an error", name, done, err)
			}
		}
	})

	// On request, the server proves its identity with an AP-REP message before it makes the offer.
	t.Run("supports mutual authentication", func(t *testing.T) {
		client := must(newInitiator(validTicket))
		server := service.Accept()

		token, _, err := server.Next(withMutualAuthentication(client.First))
		if err != nil {
			t.Fatalf("first message: %v", err)
		}
		reply := decryptAPReply(token, validTicket.key)
		if got, want := uint64(reply.SequenceNumber), client.context.sequence; got != want {
			t.Errorf("AP-REP has sequence number %d, want %d", got, want)
		}

		offer, _, err := server.Next(nil)
		if err != nil {
			t.Fatalf("empty message after AP-REP: %v", err)
		}
		finishHandshake(t, client, server, offer)
	})
}

// issueTicket returns a ticket for ann that is encrypted with serviceKeys, as a KDC would issue it.
// Its holder claims to be in another realm than the ticket says, which the server must not believe.
func issueTicket(serviceKeys *keytab.Keytab, start, end time.Time) *ticket {
	service := Principal{Name: "kafka/h", Realm: "A.TEST"}
	issued, sessionKey, err := messages.NewTicket(
		ann.wireName(), ann.Realm,
		service.wireName(), service.Realm,
		types.NewKrbFlags(),
		serviceKeys, etypeID.AES128_CTS_HMAC_SHA1_96, keytabKeyVersion,
		start, start, end, end, // authenticated at, valid from, valid until, renewable until
	)
	mustSucceed(err)
	return &ticket{Ticket: issued, client: Principal{Name: "ann", Realm: "A.TEST"}, key: sessionKey}
}

// finishHandshake sends the client's reply to offer, and checks that the server authenticates ann.
func finishHandshake(t *testing.T, client *Initiator, server *Acceptor, offer []byte) {
	t.Helper()
	_, done, err := server.Next(must(client.Second(offer)))
	if !done || err != nil {
		t.Errorf("second message: got done %v, error %v; want success", done, err)
	}
	if got := server.Client(); got != ann {
		t.Errorf("authenticated %s, want %s", got, ann)
	}
}

// withMutualAuthentication returns a client's first message with the MUTUAL-REQUIRED option set.
func withMutualAuthentication(token []byte) []byte {
	message, _ := decodeContextToken(apRequestID, token)
	var request messages.APReq
	mustSucceed(request.Unmarshal(message))
	types.SetFlag(&request.APOptions, flags.APOptionMutualRequired)
	return must(encodeContextToken(apRequestID, must(request.Marshal())))
}

// decryptAPReply returns the encrypted part of the AP-REP message in token.
func decryptAPReply(token []byte, sessionKey types.EncryptionKey) messages.EncAPRepPart {
	message, _ := decodeContextToken(apReplyID, token)
	var reply messages.APRep
	mustSucceed(reply.Unmarshal(message))

	plaintext := must(crypto.DecryptEncPart(reply.EncPart, sessionKey, keyusage.AP_REP_ENCPART))
	var part messages.EncAPRepPart
	mustSucceed(part.Unmarshal(plaintext))
	return part
}
