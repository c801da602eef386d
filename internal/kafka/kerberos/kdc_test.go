package kerberos

import (
	"net"
	"slices"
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

// A client in A.TEST must get a ticket for a service in B.TEST despite three obstacles:
//   - The first KDC of its realm never responds.
//   - The second one numbers the client's key differently than the keytab does.
//   - The two realms trust each other only through their parent, TEST.
func TestClientGetsCrossRealmTicketFromSecondKDC(t *testing.T) {
	silentConn := must(net.ListenPacket("udp", "127.0.0.1:0"))
	defer silentConn.Close()
	kdcConn := must(net.ListenPacket("udp", "127.0.0.1:0"))
	defer kdcConn.Close()
	kdcAddress := kdcConn.LocalAddr().String()

	keys := newKeytab("ann", "one")
	kdc := &fakeKDC{
		key:        keys.Entries[0].Key,
		keyVersion: 3,
		client:     Principal{Name: "ann", Realm: "A.TEST"},
		services:   []string{"krbtgt/TEST@A.TEST", "krbtgt/B.TEST@TEST", "kafka@B.TEST"},
	}
	go kdc.serve(kdcConn)

	config := newConfigWithoutKDC(t)
	config.addKDC("A.TEST", silentConn.LocalAddr().String())
	for _, realm := range []string{"A.TEST", "TEST", "B.TEST"} {
		config.addKDC(realm, kdcAddress)
	}
	client := NewClient(newKeytabLogin(t, config, "ann", keys))

	if _, err := client.Begin(t.Context(), Service{Name: "kafka", Realm: "B.TEST"}); err != nil {
		t.Fatal(err)
	}

	if got := config.routesTo("A.TEST", 0)[0].address; got != kdcAddress {
		t.Errorf("the next message would go to %s first, want %s, which responded", got, kdcAddress)
	}
}

// A fakeKDC issues tickets to a single client. It serves all realms and uses one key for everything.
type fakeKDC struct {
	key        types.EncryptionKey
	keyVersion int
	client     Principal
	services   []string // the principals for which a TGS request succeeds
}

func (k *fakeKDC) serve(conn net.PacketConn) {
	buffer := make([]byte, 1<<16)
	for {
		n, from, err := conn.ReadFrom(buffer)
		if err != nil {
			return
		}
		conn.WriteTo(k.respond(buffer[:n]), from)
	}
}

// respond returns the response to an AS request (a login) or a TGS request (for a further ticket).
func (k *fakeKDC) respond(message []byte) []byte {
	var login messages.ASReq
	if login.Unmarshal(message) == nil {
		reply := messages.ASRep{KDCRepFields: k.grant(&login.ReqBody, msgtype.KRB_AS_REP, keyusage.AS_REP_ENCPART)}
		return must(reply.Marshal())
	}

	var request messages.TGSReq
	mustSucceed(request.Unmarshal(message))
	var proof messages.APReq
	mustSucceed(proof.Unmarshal(request.PAData[0].PADataValue))
	mustSucceed(proof.DecryptAuthenticator(k.key))

	body := &request.ReqBody
	service := body.SName.PrincipalNameString() + "@" + body.Realm
	if proof.Authenticator.CRealm != k.client.Realm || !slices.Contains(k.services, service) {
		rejection := messages.NewKRBError(body.SName, body.Realm, errorcode.KDC_ERR_S_PRINCIPAL_UNKNOWN, "")
		return must(rejection.Marshal())
	}
	reply := messages.TGSRep{KDCRepFields: k.grant(body, msgtype.KRB_TGS_REP, keyusage.TGS_REP_ENCPART_SESSION_KEY)}
	return must(reply.Marshal())
}

// grant returns a reply with the requested ticket, which is valid for an hour.
func (k *fakeKDC) grant(request *messages.KDCReqBody, messageType int, keyUsage uint32) messages.KDCRepFields {
	now := time.Now().UTC()
	part := messages.EncKDCRepPart{
		Key:      k.key,
		Nonce:    request.Nonce,
		Flags:    types.NewKrbFlags(),
		AuthTime: now,
		EndTime:  now.Add(time.Hour),
		SRealm:   request.Realm,
		SName:    request.SName,
	}
	encrypted := must(crypto.GetEncryptedData(must(part.Marshal()), k.key, keyUsage, k.keyVersion))

	return messages.KDCRepFields{
		PVNO:    iana.PVNO,
		MsgType: messageType,
		CRealm:  k.client.Realm,
		CName:   k.client.wireName(),
		EncPart: encrypted,
		Ticket:  messages.Ticket{TktVNO: iana.PVNO, Realm: request.Realm, SName: request.SName, EncPart: encrypted},
	}
}
