package xmlrpc

const xmlHeader = "<?xml version='1.0'?>\n"

// Parts of documents in canonical form. Python's xmlrpc.client and this package both write this
// form. So reading a captured document of the original and writing it again gives the same bytes.
const (
	CallStart  = xmlHeader + "<methodCall>\n<methodName>" // the method's name follows
	CallParams = "</methodName>\n<params>\n"
	CallEnd    = "</params>\n</methodCall>\n"
	ParamStart = "<param>\n"
	ParamEnd   = "</param>\n"

	answerHead  = xmlHeader + "<methodResponse>\n<params>\n"
	answerTail  = "</params>\n</methodResponse>\n"
	AnswerStart = answerHead + ParamStart
	AnswerEnd   = ParamEnd + answerTail

	IntStart    = "<value><int>"
	IntEnd      = "</int></value>\n"
	TextStart   = "<value><string>"
	TextEnd     = "</string></value>\n"
	ArrayStart  = "<value><array><data>\n"
	ArrayEnd    = "</data></array></value>\n"
	StructStart = "<value><struct>\n"
	StructEnd   = "</struct></value>\n"
	MemberStart = "<member>\n<name>" // the member's name follows
	NameEnd     = "</name>\n"
	MemberEnd   = "</member>\n"

	nilValue = "<value><nil/></value>"
)
