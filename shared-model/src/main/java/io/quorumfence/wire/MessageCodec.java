package io.quorumfence.wire;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PeerMessage;
import java.util.Optional;
import java.util.stream.Stream;

/** The payloads of the datagrams that are no part of a renewal. See also {@code stand_in_wire.c}. */
final class MessageCodec {
    private static final int QUESTION = 3;
    private static final int COUNT = 4;
    private static final int VOTE = 5;
    private static final int JOIN_REQUEST = 6;
    private static final int CHANGES = 7;

    private MessageCodec() {}

    /** Returns the datagram's kind. */
    static int write(Payload.Writer to, PeerMessage message) {
        to.text(message.from().value());
        to.text(message.to().value());
        if (message instanceof PeerMessage.Question question) {
            to.number(question.echo());
            to.number(question.askedNs());
            to.text(question.suspect().value());
            to.number(question.counter());
            to.number(question.silenceNs());
            write(to, question.token());
            to.number(question.recordVersion());
            return QUESTION;
        }
        if (message instanceof PeerMessage.Count count) {
            to.number(count.counter());
            to.number(count.membership());
            to.number(count.epoch());
            to.number(count.counted().size());
            count.counted().forEach(to::flag);
            return COUNT;
        }
        if (message instanceof PeerMessage.JoinRequest request) {
            TermsCodec.write(to, request.life());
            to.number(request.replaces());
            to.number(request.membership());
            return JOIN_REQUEST;
        }
        if (message instanceof PeerMessage.Changes changes) {
            to.number(changes.words().size());
            changes.words().forEach(to::text);
            return CHANGES;
        }
        PeerMessage.Vote vote = (PeerMessage.Vote) message;
        to.number(vote.askedNs());
        to.text(vote.suspect().value());
        write(to, vote.token());
        Codes.OPINION.write(to, vote.opinion());
        to.number(vote.ageNs());
        return VOTE;
    }

    private static void write(Payload.Writer to, Optional<FenceToken> token) {
        to.number(token.map(FenceToken::value).orElse(0L));
    }

    static PeerMessage read(int kind, Payload.Reader from) {
        return switch (kind) {
            case QUESTION ->
                new PeerMessage.Question(
                        host(from),
                        host(from),
                        from.number(),
                        from.number(),
                        host(from),
                        from.number(),
                        from.number(),
                        token(from),
                        from.number());
            case COUNT ->
                new PeerMessage.Count(
                        host(from),
                        host(from),
                        from.number(),
                        from.small(),
                        from.number(),
                        Stream.generate(from::flag).limit(from.count()).toList());
            case VOTE ->
                new PeerMessage.Vote(
                        host(from),
                        host(from),
                        from.number(),
                        host(from),
                        token(from),
                        Codes.OPINION.read(from),
                        from.number());
            case JOIN_REQUEST ->
                new PeerMessage.JoinRequest(
                        host(from), host(from), TermsCodec.readIncarnation(from), from.number(), from.small());
            case CHANGES ->
                new PeerMessage.Changes(
                        host(from),
                        host(from),
                        Stream.generate(from::text).limit(from.count()).toList());
            default -> throw new MalformedException("kind " + kind);
        };
    }

    private static HostId host(Payload.Reader from) {
        return new HostId(from.text());
    }

    private static Optional<FenceToken> token(Payload.Reader from) {
        return Optional.of(from.number()).filter(value -> value != 0).map(FenceToken::new);
    }
}
