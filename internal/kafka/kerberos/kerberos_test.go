package kerberos

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/shell"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/iana/flags"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

func write(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// offline has no KDC, so nothing is sent anywhere.
func offline(t *testing.T) *Config {
	return must(ReadConfig(write(t, t.TempDir(), "krb5.conf", "[libdefaults]\ndefault_realm = A.TEST\ndns_lookup_kdc = false\n")))
}

// keysOf makes a keytab. It is slow, because it derives the key.
func keysOf(name, password string) *keytab.Keytab {
	keys := keytab.New()
	must(0, keys.AddEntry(name, "A.TEST", password, time.Now(), 1, etypeID.AES128_CTS_HMAC_SHA1_96))
	return keys
}

func TestWhatIsWrongWithTheFiles(t *testing.T) {
	dir, keys := t.TempDir(), keysOf("kafka/h", "one")
	whole := string(must(keys.Marshal()))
	cache := func(name string) Login { return Login{UseCache: true, Cache: name, Principal: "ann"} }
	tab := func(name, principal string) Login { return Login{UseKeytab: true, Keytab: name, Principal: principal} }
	for _, x := range []struct {
		login Login
		want  string
	}{
		{tab(filepath.Join(dir, "missing"), "kafka/h"), "cannot read the keytab"},
		{tab(write(t, dir, "cut", whole[:len(whole)-2]), "kafka/h"), "damaged"},
		{tab(write(t, dir, "whole", whole), "kafka/other"), "only has keys for kafka/h@A.TEST"},
		{tab(write(t, dir, "whole", whole), "kafka/h"), "no KDC answers for the realm A.TEST"},
		{cache(write(t, dir, "empty", "")), "there is no ticket. Run: kinit -c " + shell.Quote("FILE:"+filepath.Join(dir, "empty")) + " ann@A.TEST"},
		{cache(write(t, dir, "short", "\x05\x04\x00")), "there is no ticket"},
		{cache("KEYRING:persistent:0"), "export KRB5CCNAME=FILE:"},
	} {
		x.login.Config = offline(t)
		_, err := NewClient(x.login).Begin(t.Context(), Service{Name: "zookeeper", Host: "localhost"})
		if err == nil || !strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), string(keys.Entries[0].Key.KeyValue[:8])) {
			t.Errorf("%s: want %q, got %v", x.login, x.want, err)
		}
	}
}

func TestAWrongKeyIsNotTriedAgainAndAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, asked := NewClient(Login{}), 0
		for end := time.Now().Add(time.Hour); time.Now().Before(end); time.Sleep(time.Second) {
			c.requestWithBackoff(requestKey{}, func() (*ticket, error) { asked++; return nil, errOldKey })
		}
		if asked != 2 {
			t.Errorf("the KDC was asked %d times in an hour", asked)
		}
	})
}

func TestAListenerAcceptsOnlyItsOwnTickets(t *testing.T) {
	own := keysOf("kafka/h", "one")
	listener := Login{Config: offline(t), Principal: "kafka/h", UseKeytab: true, Keytab: write(t, t.TempDir(), "keytab", string(must(own.Marshal())))}
	ann, now := Principal{"ann", "B.TEST"}, time.Now().UTC()
	issue := func(keys *keytab.Keytab, end time.Time) *ticket {
		raw, key, err := messages.NewTicket(ann.wireName(), ann.Realm, Principal{Name: "kafka/h"}.wireName(), "A.TEST", types.NewKrbFlags(), keys, etypeID.AES128_CTS_HMAC_SHA1_96, 1, now, now, end, end)
		must(0, err)
		return &ticket{Ticket: raw, client: Principal{"ann", "A.TEST"}, key: key} // the client names another realm than the KDC
	}
	valid := issue(own, now.Add(time.Hour))
	valid.EncPart.KVNO = 3 // the keytab has the same key as version 1
	finish := func(client *Initiator, server *Acceptor, offer []byte) {
		t.Helper()
		if _, done, err := server.Next(must(client.Second(offer))); !done || err != nil || server.Client() != ann {
			t.Errorf("done %v as %s, error %v", done, server.Client(), err)
		}
	}

	client, server := must(newInitiator(valid)), listener.Accept()
	offer, done, err := server.Next(client.First)
	if err != nil || done {
		t.Fatal(done, err)
	}
	if _, err := must(newInitiator(issue(own, now))).Second(offer); err == nil {
		t.Error("an offer with another key was taken")
	}
	finish(client, server, offer)
	for name, token := range map[string][]byte{
		"used before": client.First,
		"another key": must(newInitiator(issue(keysOf("kafka/h", "two"), now.Add(time.Hour)))).First,
		"expired":     must(newInitiator(issue(own, now.Add(-time.Hour)))).First,
		"cut off":     client.First[:100],
		"empty":       nil,
	} {
		if _, done, err := listener.Accept().Next(token); done || err == nil {
			t.Errorf("%s: accepted", name)
		}
	}

	client, server = must(newInitiator(valid)), listener.Accept()
	var request messages.APReq
	message, _ := decodeContextToken(apRequestID, client.First)
	must(0, request.Unmarshal(message))
	types.SetFlag(&request.APOptions, flags.APOptionMutualRequired)
	token, _, err := server.Next(must(encodeContextToken(apRequestID, must(request.Marshal()))))
	var reply messages.APRep
	var part messages.EncAPRepPart
	message, _ = decodeContextToken(apReplyID, must(token, err))
	must(0, reply.Unmarshal(message))
	must(0, part.Unmarshal(must(crypto.DecryptEncPart(reply.EncPart, valid.key, keyusage.AP_REP_ENCPART))))
	if uint64(part.SequenceNumber) != client.context.sequence {
		t.Errorf("the mutual reply: %+v", part)
	}
	offer, _, err = server.Next(nil)
	finish(client, server, must(offer, err))
}
