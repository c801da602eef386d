package kerberos

import (
	"cmp"
	"errors"

	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/iana/patype"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// This file implements the two exchanges that a client has with a KDC. In the AS (authentication
// service) exchange, it uses its own key to obtain a ticket-granting ticket (TGT). In the TGS
// (ticket-granting service) exchange, it uses a TGT to obtain other tickets.

// anyVersion makes gokrb5 accept a key whatever its version. A keytab's versions can't be relied
// on, because ktutil writes whichever version it is given.
const anyVersion = 0

// asExchange requests a TGT for client. See RFC 4120, section 3.1.
func (c *Config) asExchange(client Principal, keys *keytab.Keytab, settings *config.Config) (*ticket, error) {
	request, err := messages.NewASReqForTGT(client.Realm, settings, client.wireName())
	if err != nil {
		return nil, err
	}

	// The KDC may reject the first request and ask for pre-authentication, a proof of the key.
	data, err := c.send(client.Realm, &request)
	rejection, _ := errors.AsType[messages.KRBError](err)
	if rejection.ErrorCode == errorcode.KDC_ERR_PREAUTH_REQUIRED {
		request.PAData, err = encryptedTimestamp(preauthKey(&rejection, keys))
		if err != nil {
			return nil, err
		}
		data, err = c.send(client.Realm, &request)
	}
	if err != nil {
		return nil, err
	}

	var reply messages.ASRep
	if err := reply.Unmarshal(data); err != nil {
		return nil, err
	}
	reply.EncPart.KVNO = anyVersion
	clientKeys := credentials.New(client.Name, client.Realm).WithKeytab(keys)
	if valid, err := reply.Verify(settings, clientKeys, request); !valid {
		return nil, err
	}
	return ticketOf(client, &reply.KDCRepFields), nil
}

// preauthKey chooses the key for pre-authentication. It takes the first key type in the KDC's
// rejection that the keytab has. Failing that, it takes the keytab's first key, which is the best.
func preauthKey(rejection *messages.KRBError, keys *keytab.Keytab) types.EncryptionKey {
	var hints types.PADataSequence
	_ = hints.Unmarshal(rejection.EData) // the hints are optional

	for _, hint := range hints {
		offers, _ := hint.GetETypeInfo2() // fails for hints of other kinds
		for _, offer := range offers {
			for _, e := range keys.Entries {
				if e.Key.KeyType == offer.EType {
					return e.Key
				}
			}
		}
	}
	return keys.Entries[0].Key
}

// encryptedTimestamp returns the pre-authentication data: the current time, encrypted with key.
func encryptedTimestamp(key types.EncryptionKey) (types.PADataSequence, error) {
	now, err := types.GetPAEncTSEncAsnMarshalled()
	if err != nil {
		return nil, err
	}
	encrypted, err := crypto.GetEncryptedData(now, key, keyusage.AS_REQ_PA_ENC_TIMESTAMP, anyVersion)
	if err != nil {
		return nil, err
	}
	value, err := encrypted.Marshal()
	return types.PADataSequence{{PADataType: patype.PA_ENC_TIMESTAMP, PADataValue: value}}, err
}

// A tgsMode says whether a TGS exchange asks for a new ticket or renews the one that it presents.
type tgsMode int

const (
	newTicket tgsMode = iota
	renewTicket
)

// tgsExchange requests a ticket for a service. The result may instead be a referral, which is a TGT
// for another realm. See RFC 4120, section 3.3.
func (c *Config) tgsExchange(tgt *ticket, service Principal, mode tgsMode) (*ticket, error) {
	// gokrb5 takes the client's realm from the TGT, which is wrong if another realm issued the TGT.
	// So build the request from a copy that has the client's realm.
	inClientRealm := tgt.Ticket
	inClientRealm.Realm = tgt.client.Realm
	request, err := messages.NewTGSReq(
		tgt.client.wireName(), service.Realm, c.krb5, inClientRealm, tgt.key, service.wireName(), mode == renewTicket)
	if err != nil {
		return nil, err
	}

	// Put the real TGT back into the AP-REQ that authenticates the request.
	var apRequest messages.APReq
	if err := apRequest.Unmarshal(request.PAData[0].PADataValue); err != nil {
		return nil, err
	}
	apRequest.Ticket = tgt.Ticket
	if request.PAData[0].PADataValue, err = apRequest.Marshal(); err != nil {
		return nil, err
	}

	data, err := c.send(service.Realm, &request)
	if err != nil {
		return nil, err
	}

	var reply messages.TGSRep
	if err := cmp.Or(reply.Unmarshal(data), reply.DecryptEncPart(tgt.key)); err != nil {
		return nil, errors.New("the KDC's answer cannot be read")
	}
	if valid, err := reply.Verify(c.krb5, request); !valid {
		return nil, err
	}
	return ticketOf(tgt.client, &reply.KDCRepFields), nil
}
