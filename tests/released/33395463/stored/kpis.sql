CREATE TABLE public.kpi_cursor (
    one integer NOT NULL,
    cursor bigint NOT NULL,
    created_at double precision NOT NULL
);
CREATE SEQUENCE public.kpi_cursor_one_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.kpi_cursor_one_seq OWNED BY public.kpi_cursor.one;
CREATE TABLE public.kpi_lease (
    one integer NOT NULL,
    holder character varying(100) NOT NULL,
    until double precision NOT NULL
);
CREATE SEQUENCE public.kpi_lease_one_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.kpi_lease_one_seq OWNED BY public.kpi_lease.one;
CREATE TABLE public.kpi_outbox (
    id bigint NOT NULL,
    occurred_at double precision NOT NULL,
    name character varying(100) NOT NULL,
    value bigint NOT NULL,
    attributes text NOT NULL
);
CREATE SEQUENCE public.kpi_outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.kpi_outbox_id_seq OWNED BY public.kpi_outbox.id;
CREATE TABLE public.kpi_total (
    name character varying(100) NOT NULL,
    attributes character varying(400) NOT NULL,
    total bigint NOT NULL
);
ALTER TABLE ONLY public.kpi_cursor ALTER COLUMN one SET DEFAULT nextval('public.kpi_cursor_one_seq'::regclass);
ALTER TABLE ONLY public.kpi_lease ALTER COLUMN one SET DEFAULT nextval('public.kpi_lease_one_seq'::regclass);
ALTER TABLE ONLY public.kpi_outbox ALTER COLUMN id SET DEFAULT nextval('public.kpi_outbox_id_seq'::regclass);
INSERT INTO public.kpi_cursor VALUES (1, 1, 1799428283.255884);
INSERT INTO public.kpi_lease VALUES (1, 'c2b1a121c33b/8332/23651 c5ab368ba9374418ae5d1e17e4f253d6 discards', 0);
INSERT INTO public.kpi_outbox VALUES (1, 1799428283.2596776, 'shop.carts.created', 1, '[["traffic", "customer"]]');
INSERT INTO public.kpi_outbox VALUES (2, 1799428283.3012516, 'shop.carts.created', 10, '[["traffic", "customer"]]');
INSERT INTO public.kpi_outbox VALUES (-5474580819871607019, 1799428283.3074558, 'shop.carts.created', 100, '[["traffic", "customer"]]');
INSERT INTO public.kpi_total VALUES ('shop.carts.created', '[["traffic", "customer"]]', 1);
SELECT pg_catalog.setval('public.kpi_cursor_one_seq', 1, false);
SELECT pg_catalog.setval('public.kpi_lease_one_seq', 1, false);
SELECT pg_catalog.setval('public.kpi_outbox_id_seq', 2, true);
ALTER TABLE ONLY public.kpi_cursor
    ADD CONSTRAINT kpi_cursor_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.kpi_lease
    ADD CONSTRAINT kpi_lease_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.kpi_outbox
    ADD CONSTRAINT kpi_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.kpi_total
    ADD CONSTRAINT kpi_total_pkey PRIMARY KEY (name, attributes);
CREATE INDEX ix_kpi_outbox_occurred_at ON public.kpi_outbox USING btree (occurred_at);
