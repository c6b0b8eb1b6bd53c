package io.mq.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.InputMessage;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.StopRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InputMessagesTest {

    private final List<String> warnings = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private Optional<Encoding> encoding = Optional.empty();
    private boolean isJson = true;

    private InputMessages open(InputStream in) throws IOException {
        InputMessage options = new InputMessage(new Content(Optional.empty(), new byte[0], Map.of()), Optional.empty());
        return InputMessages.open(
                Channels.newChannel(in),
                new InputFormat(options, encoding, Optional.empty(), isJson, 1 << 20),
                new StopRequest(),
                warnings::add);
    }

    /** Each character of the input stands for one byte. Returns "KEY PAYLOAD HEADERS" for each message. */
    private List<String> read(String input) throws IOException {
        open(new ByteArrayInputStream(input.getBytes(ISO_8859_1))).forEach((message, place) -> {
            Content content = message.content();
            messages.add(content.key().map(key -> PlainText.preview(key, 99)).orElse("-") + " "
                    + content.preview(content.payload(), 99) + " {" + String.join(", ", content.shownHeaders()) + "}");
        });
        return messages;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'attempts':1,'headers':{                         | 1500000000000  | false
            'explanation':{'state':'dead'},'headers':{       | 1500000000000  | false
            'explanation':{'state':'parked'},'headers':{     | 1500000000000  | false
            'headers':{'mq.dead.cause':'rejected',           | 1500000000000  | false
            'attempts':1,'headers':{                         | 99999999999999 | true
            'explanation':{'state':'delayed'},'headers':{    | 1500000000000  | true
            'headers':{                                      | 1500000000000  | true
            """)
    void onlyADeadOrParkedMessageLosesAnExpiryTimeThatHasPassed(String members, String time, boolean isKept)
            throws IOException {
        String line = "{'offset':1,'encoding':'utf8','payload':'job'," + members + "'mq.expires':'" + time + "'}}";

        assertThat(read(line.replace('\'', '"')).get(0).contains(time)).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({"false, UTF8, YQ==, ''", "false, BASE64, YQ==, ''", "true, UTF8, {\"payload\":1}, {\"payload\":\""})
    void endlessMessageIsRefusedWithTheLimit(boolean json, Encoding given, String first, String start) {
        isJson = json;
        encoding = Optional.of(given);
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'a';
            }

            @Override
            public int read(byte[] target, int offset, int length) {
                Arrays.fill(target, offset, offset + length, (byte) 'a');
                return length;
            }
        };
        InputStream in =
                new SequenceInputStream(new ByteArrayInputStream((first + "\n" + start).getBytes(ISO_8859_1)), endless);

        assertThatThrownBy(() -> open(in).forEach((message, place) -> messages.add(place.toString())))
                .hasMessageContaining("line 2: the message is larger than the limit of 1.0 MiB");
        assertThat(messages).containsExactly("line 1");
    }

    private static String expand(String row) {
        return row.replace("REST", "PLACE,'messageId':'1-0-0'")
                .replace("PLACE", "'partition':7,'offset':0,'timestamp':'2026-01-31T12:00:00Z','headers':{}")
                .replace("KCAT", "'topic':'t','partition':1,'offset':0,'tstype':'create','ts':1,'broker':1")
                .replace(
                        "RABBIT",
                        "'payload_bytes':3,'redelivered':true,'exchange':'','routing_key':'q','message_count':0")
                .replace("EVENT", "'specversion':'1.0','id':'1','source':'/s','type':'t'")
                .replace("CE_", "ce_specversion=1.0, ce_id=1, ce_source=/s, ce_type=t")
                .replace('\'', '"');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'payload':'am9i'} | - am9i {} |
            {'key':1234,'payload':{'a': 1e3},'headers':{'a':null,'n':[1]}} | 1234 {'a':1e3} {a=, n=[1]} |
            {'payload':'_w','encoding':'base64','ttl':'1s'} | - \\xff {mq.ttl=1000} |
            {'topic':'t',PLACE,'payload':'am9i'} | - am9i {} |
            {PLACE,'payload':'am9i'} | - am9i {} | may be base64
            {REST,'payload':'am9i'} | - job {} | read as base64
            {REST,'payload':'am9i','encoding':'UTF8'} | - am9i {} |
            {'messages':[{REST,'payload':'am9i','encoding':'base64'}],'nextPageToken':'x'} | - job {} | one page
            {KCAT,'headers':['a','Ã©','b',null],'key':'ÿ','payload':'ÿÃ©'} | \\xff \\xffé {a=é, b} |
            {KCAT,'headers':['a','1','a','2'],'key':null,'payload':'Ã©'} | - é {a=1, a=2} |
            {KCAT,'headers':['a','ÿ'],'payload':'x'} | - x {a=/w==} |
            {KCAT,'key':'k','payload':null} | k (tombstone) {} |
            {'headers':['a','1'],'payload':'x'} | - x {a=1} |
            {'topic':'t','offset':0,'headers':{'mq.ttl':'1h'},'payload':'x'} | - x {mq.ttl=1h} |
            {'key':'k','payload':null} | k  {} |
            {'headerList':[{'name':'a','value':'1'},{'name':'b'},{'name':'a','value':'2'}],'headers':{'a':'3'},'key':'k'} | k  {b, a=3} |
            [{RABBIT,'properties':[],'payload':'am9i','payload_encoding':'base64'}] | - job {amqp.routing_key=q} |
            [{RABBIT,'properties':{'priority':2,'headers':{'n':[1]}},'payload':'job','payload_encoding':'string'}] | - job {amqp.routing_key=q, amqp.priority=2, n=[1]} |
            {EVENT,'subject':null,'data':{'a': 1.50, 'b': null}} | - {'a':1.50,'b':null} {CE_, content-type=application/json} |
            {EVENT,'datacontenttype':'a/b+json; v=1','data':'x'} | - 'x' {CE_, content-type=a/b+json; v=1} |
            {EVENT,'datacontenttype':'text/xml','data':'<x/>'} | - <x/> {CE_, content-type=text/xml} |
            [{EVENT,'partitionkey':'k','data_base64':'/w=='}] | k \\xff {CE_, ce_partitionkey=k} |
            """)
    void eachFormatIsRecognizedAndWarnsOnceAboutWhatItAssumes(String input, String expected, String warning)
            throws IOException {
        assertThat(read(expand(input + "\n" + input))).containsExactly(expand(expected), expand(expected));
        assertThat(warnings).hasSize(warning == null ? 0 : 1).allMatch(text -> text.contains(warning));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {REST,'payload':'job'} | add --encoding utf8
            {REST,'payload':'\\ufffd','encoding':'utf8'} | export as base64
            {REST,'payload':'am9i','truncated':true} | is truncated
            {'offset':1,'payload':'','headers':{'mq.damaged':'true'}} | damaged on disk
            {'error':{'detail':'no leader'}} | the export failed here (no leader)
            {'payload':'é'} | not UTF-8
            {'payload':'','headers':{'mq.expires':1900000000}} | milliseconds since 1970
            {'payload':'\\ud800'} | unpaired surrogate
            {'tombstone':true,'payload':'x'} | mutually exclusive
            {'tombstone':1,'payload':''} | true or false
            {'createTimeMillis':-1,'payload':''} | non-negative
            {'headerList':['a']} | is not a list such as
            {'headerList':[{'name':'a','valeu':'1'}]} | is not a list such as
            {'headerList':[{'name':'a','base64':'!'}]} | invalid base64
            {'messages':['x']} | unknown message field
            {KCAT,'headers':['a'],'payload':''} | must alternate
            {KCAT,'payload':null,'payload_error':'x'} | without -s
            {RABBIT,'payload':'jo','payload_encoding':'string'} | only 2 of 3 bytes
            {RABBIT,'payload':'am9i'} | must be string or base64
            {EVENT,'data':1,'data_base64':''} | not both
            {'specversion':'1.0'} | needs "id"
            [{'payload':1},{'paylaod':2}] | message 2 (line 1): unknown
            [{'payload':1} | ends inside an array
            [{'payload':1},] | expected a JSON object
            {'payload':1 {'payload':2} | object is not closed
            {'payload':'x | string is not closed
            {payload:1} | not valid JSON
            """)
    void incompleteOrMalformedInputIsRefusedWithItsCause(String input, String cause) {
        assertThatThrownBy(() -> read(expand(input))).hasMessageContainingAll("line 1", cause);
    }

    @Test
    void exportAndKcatKeepTombstonesCreateTimesAndAllHeaders() throws IOException {
        String exported =
                expand("{'key':'k','payload':'','headers':{'twice':'2'},'headerList':[{'name':'twice','value':'1'},"
                        + "{'name':'binary','base64':'AP8='},{'name':'twice','value':'2'},{'name':'null'}],"
                        + "'createTimeMillis':1700000000123,'tombstone':true}");
        String kcat = expand("{'tstype':'create','ts':1700000000123,'key':'k','payload':null,"
                + "'headers':['twice','1','binary','\\u0000ÿ','twice','2','null',null]}");
        List<String> imported = new ArrayList<>();

        open(new ByteArrayInputStream((exported + kcat).getBytes(ISO_8859_1)))
                .forEach((message, place) ->
                        imported.add(message.content().addTo(Json.empty()).toString()));

        assertThat(imported).containsExactly(exported, exported);
    }

    @Test
    void concatenatedFilesMayEachHaveAByteOrderMark() throws IOException {
        assertThat(read(expand("ï»¿{'payload':1}\r\nï»¿[{'payload':2}]ï»¿ï»¿{'payload':3}")))
                .containsExactly("- 1 {}", "- 2 {}", "- 3 {}");
    }

    @Test
    void nestingBeyondTheLimitIsRefusedWithItsCause() throws IOException {
        String deepest = "[".repeat(254) + "]".repeat(254);

        assertThat(read(expand("{'payload':" + deepest + "}"))).hasSize(1);
        assertThatThrownBy(() -> read(expand("{'payload':[" + deepest + "]}")))
                .hasMessageContaining("more than 255 levels");
    }

    @Test
    void encodingOptionAppliesOnlyWhereNoneIsStated() throws IOException {
        encoding = Optional.of(Encoding.UTF8);

        assertThat(read(expand("{REST,'payload':'am9i'}{REST,'payload':'am9i','encoding':'base64'}")))
                .containsExactly("- am9i {}", "- job {}");
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void jsonMayHaveAnyLayout(String lineEnd) {
        String input = "ï»¿{'payload':'}\\''}\n \t\n[]\n[\n{\n'payload': 2\n} ,\n{'payload':3}]\nx";

        assertThatThrownBy(() -> read(expand(input).replace("\n", lineEnd))).hasMessageStartingWith("line 9: ");
        assertThat(messages).containsExactly("- }\" {}", "- 2 {}", "- 3 {}");
    }

    @Test
    void documentThatResemblesAnEmptyPageIsNotSkippedSilently() throws IOException {
        assertThat(read(expand("{'chatId':1,'messages':[]}"))).isEmpty();
        assertThat(warnings).singleElement().asString().contains("line 1", "is skipped", "without --json");
    }

    @Test
    void arrayIsStreamed() throws IOException {
        ByteArrayInputStream in = new ByteArrayInputStream(
                expand("[" + "{'payload':1},".repeat(20_000) + "{'payload':1}]").getBytes(UTF_8));
        List<Integer> unreadBytes = new ArrayList<>();

        open(in).forEach((message, place) -> unreadBytes.add(in.available()));

        assertThat(unreadBytes).hasSize(20_001);
        assertThat(unreadBytes.get(0)).isGreaterThan(200_000);
    }

    @Test
    void textWithCarriageReturnsIsNotSilentlyOneMessage() throws IOException {
        isJson = false;

        assertThatThrownBy(() -> read("a\rb\r")).hasMessageContainingAll("CR line ends", "--whole");
        assertThat(read("a\rb\n")).containsExactly("- a\rb {}");
        assertThat(warnings).singleElement().asString().contains("CR without LF");
    }
}
