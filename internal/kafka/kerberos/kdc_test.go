package kerberos

import (
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/iana"
	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/iana/msgtype"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// fakeKDC serves all realms, and has one key for everything. It names that key's version as 3.
type fakeKDC struct {
	key      types.EncryptionKey
	client   Principal
	services []string
}

func (k *fakeKDC) serve(conn net.PacketConn) {
	for buffer := make([]byte, 1<<16); ; {
		n, from, err := conn.ReadFrom(buffer)
		if err != nil {
			return
		}
		conn.WriteTo(k.answer(buffer[:n]), from)
	}
}

func (k *fakeKDC) answer(message []byte) []byte {
	var as messages.ASReq
	if as.Unmarshal(message) == nil {
		reply := messages.ASRep{KDCRepFields: k.reply(&as.ReqBody, msgtype.KRB_AS_REP, keyusage.AS_REP_ENCPART)}
		return must(reply.Marshal())
	}
	var tgs messages.TGSReq
	var proof messages.APReq
	must(0, tgs.Unmarshal(message))
	must(0, proof.Unmarshal(tgs.PAData[0].PADataValue))
	must(0, proof.DecryptAuthenticator(k.key))
	body := &tgs.ReqBody
	if proof.Authenticator.CRealm != k.client.Realm || !slices.Contains(k.services, body.SName.PrincipalNameString()+"@"+body.Realm) {
		refusal := messages.NewKRBError(body.SName, body.Realm, errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN, "")
		return must(refusal.Marshal())
	}
	reply := messages.TGSRep{KDCRepFields: k.reply(body, msgtype.KRB_TGS_REP, keyusage.TGS_REP_ENCPART_SESSION_KEY)}
	return must(reply.Marshal())
}

func (k *fakeKDC) reply(to *messages.KDCReqBody, kind int, usage uint32) messages.KDCRepFields {
	now := time.Now().UTC()
	part := messages.EncKDCRepPart{Key: k.key, Nonce: to.Nonce, Flags: types.NewKrbFlags(), AuthTime: now, EndTime: now.Add(time.Hour), SRealm: to.Realm, SName: to.SName}
	encrypted := must(crypto.GetEncryptedData(must(part.Marshal()), k.key, usage, 3))
	return messages.KDCRepFields{PVNO: iana.PVNO, MsgType: kind, CRealm: k.client.Realm, CName: k.client.wireName(), EncPart: encrypted,
		Ticket: messages.Ticket{TktVNO: iana.PVNO, Realm: to.Realm, SName: to.SName, EncPart: encrypted}}
}

func TestALoginWithAnotherKeyVersionASilentKDCAndTwoTrusts(t *testing.T) {
	keys := keysOf("ann", "one")
	silent, live := must(net.ListenPacket("udp", "127.0.0.1:0")), must(net.ListenPacket("udp", "127.0.0.1:0"))
	defer silent.Close()
	defer live.Close()
	kdc := &fakeKDC{keys.Entries[0].Key, Principal{"ann", "A.TEST"}, []string{"krbtgt/TEST@A.TEST", "krbtgt/B.TEST@TEST", "kafka@B.TEST"}}
	go kdc.serve(live)
	c := offline(t)
	c.addKDC("A.TEST", silent.LocalAddr().String())
	for _, realm := range []string{"A.TEST", "TEST", "B.TEST"} {
		c.addKDC(realm, live.LocalAddr().String())
	}
	login := Login{Config: c, Principal: "ann", UseKeytab: true, Keytab: write(t, t.TempDir(), "keytab", string(must(keys.Marshal())))}
	if _, err := NewClient(login).Begin(t.Context(), Service{Name: "kafka", Realm: "B.TEST"}); err != nil {
		t.Fatal(err)
	}
	if first := c.routesTo("A.TEST", 0)[0]; first.address != live.LocalAddr().String() {
		t.Errorf("the next message goes to %v", first)
	}
}

func TestTheRealmsBetween(t *testing.T) {
	c := must(ReadConfig(write(t, t.TempDir(), "krb5.conf", "[capaths]\nA.X.TEST = {\nFAR = ONE\nFAR = TWO\nNEAR = .\n}\n")))
	for to, want := range map[string]string{"FAR": "ONE TWO", "NEAR": "", "X.TEST": "", "B.X.TEST": "X.TEST", "B.Y.TEST": "X.TEST TEST Y.TEST"} {
		if got := strings.Join(c.realmsBetween("A.X.TEST", to), " "); got != want {
			t.Errorf("%s: %q, want %q", to, got, want)
		}
	}
}
