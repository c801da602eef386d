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

// anyVersion makes gokrb5 take a key whatever its version. ktutil writes any version that it is told.
const anyVersion = 0

// asExchange asks for a ticket-granting ticket. RFC 4120, section 3.1.
func (c *Config) asExchange(who Principal, keys *keytab.Keytab, settings *config.Config) (*ticket, error) {
	request, err := messages.NewASReqForTGT(who.Realm, settings, who.wireName())
	if err != nil {
		return nil, err
	}
	data, err := c.send(who.Realm, &request)
	if refusal, _ := errors.AsType[messages.KRBError](err); refusal.ErrorCode == errorcode.KDC_ERR_PREAUTH_REQUIRED {
		if request.PAData, err = encryptedTimestamp(preauthKey(&refusal, keys)); err != nil {
			return nil, err
		}
		data, err = c.send(who.Realm, &request)
	}
	if err != nil {
		return nil, err
	}
	var reply messages.ASRep
	if err := reply.Unmarshal(data); err != nil {
		return nil, err
	}
	reply.EncPart.KVNO = anyVersion
	if valid, err := reply.Verify(settings, credentials.New(who.Name, who.Realm).WithKeytab(keys), request); !valid {
		return nil, err
	}
	return ticketOf(who, &reply.KDCRepFields), nil
}

// preauthKey is the key of the first type that the KDC names, or else the best.
func preauthKey(refusal *messages.KRBError, keys *keytab.Keytab) types.EncryptionKey {
	var hints types.PADataSequence
	_ = hints.Unmarshal(refusal.EData) // they are optional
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

// tgsExchange asks for a ticket to a service. The answer may be a referral. RFC 4120, section 3.3.
func (c *Config) tgsExchange(tgt *ticket, service Principal, renew bool) (*ticket, error) {
	// gokrb5 takes the client's realm from the ticket, which is wrong after the first trust.
	ofClient := tgt.Ticket
	ofClient.Realm = tgt.client.Realm
	request, err := messages.NewTGSReq(tgt.client.wireName(), service.Realm, c.krb5, ofClient, tgt.key, service.wireName(), renew)
	if err != nil {
		return nil, err
	}
	var proof messages.APReq
	if err := proof.Unmarshal(request.PAData[0].PADataValue); err != nil {
		return nil, err
	}
	proof.Ticket = tgt.Ticket
	if request.PAData[0].PADataValue, err = proof.Marshal(); err != nil {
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
